/** Identifies the program that started the broker by a secret token. Its calls are those of the owner. */
import { timingSafeEqual } from 'node:crypto';
import { type Permissions, SUPER_USER_PERMISSIONS } from '../../../security/authorization/permissions.ts';
import type { Exchange } from '../../http/http-session.ts';
import { HttpError } from '../../http/responses.ts';
import type { Caller } from '../link/cluster-links.ts';
import type { HttpAccess } from './request-handler.ts';

export interface TokenAccessOptions {
  readonly token: string;
  /** Accepts requests without a token too. Set it only if the brokers' own HTTP API allows everything to anyone. */
  readonly isOpen: boolean;
}

export class TokenAccess implements HttpAccess {
  readonly #token: Buffer;
  readonly #isOpen: boolean;

  constructor({ token, isOpen }: TokenAccessOptions) {
    this.#token = Buffer.from(token);
    this.#isOpen = isOpen;
  }

  async callerOf({ request }: Exchange): Promise<Caller> {
    const given = Buffer.from(/^Bearer +(\S+)$/i.exec(request.headers.authorization ?? '')?.[1] ?? '');
    if (this.#isOpen || (given.length === this.#token.length && timingSafeEqual(given, this.#token))) return 'owner';
    const message =
      'This is the control port of a managed broker. Send "Authorization: Bearer" with the controlToken that the ' +
      'broker printed, or use its httpUrl.';
    throw new HttpError(401, 'OTTLA_NOT_AUTHENTICATED', message, { 'www-authenticate': 'Bearer' });
  }

  permissionsOf(): Permissions {
    return SUPER_USER_PERMISSIONS;
  }

  saslMechanisms(): string[] {
    return [];
  }
}
