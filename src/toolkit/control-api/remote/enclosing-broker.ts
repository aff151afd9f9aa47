/** Reads the variables in which `ottla run` describes its broker. */
import { parseEndpoint } from '../../../config/listeners.ts';
import type { ShortcutMode } from '../../../config/shortcut-mode.ts';
import { TestkitError } from '../../public/errors.ts';
import type { ApiClientOptions } from './api-client.ts';

/** The fields of a managed broker's ready line that clients use. */
export interface BrokerInfo {
  readonly bootstrapServers: string;
  readonly httpUrl: string | null;
  readonly schemaRegistryUrl: string | null;
  readonly controlUrl: string;
  readonly controlToken: string;
  /** `ottla run` adds the broker's mode, and the value of OTTLA_SHORTCUTS at its start. */
  readonly shortcuts?: { readonly mode: ShortcutMode; readonly variable: string | null };
  readonly client: Readonly<Record<'username' | 'password' | 'caCertificate', string | null>>;
}

export interface EnclosingBroker extends BrokerInfo {
  /** The control port, which also responds while every broker is down. */
  readonly control: Pick<ApiClientOptions, 'addresses' | 'token'>;
}

/** Returns null if OTTLA_BOOTSTRAP names another broker, which must not receive this one's secrets. */
export function enclosingBroker({ OTTLA_BOOTSTRAP, OTTLA_BROKER_INFO }: NodeJS.ProcessEnv): EnclosingBroker | null {
  if (!OTTLA_BOOTSTRAP || !OTTLA_BROKER_INFO) return null;
  try {
    const info: BrokerInfo = JSON.parse(OTTLA_BROKER_INFO);
    if (info.bootstrapServers !== OTTLA_BOOTSTRAP) return null;
    const address = parseEndpoint(new URL(info.controlUrl).host);
    if (address && info.client) return { ...info, control: { addresses: [address], token: info.controlToken } };
  } catch {
    // The parser's message could quote a password.
  }
  throw new TestkitError('OTTLA_INVALID_CONFIG', 'OTTLA_BROKER_INFO is not the JSON that "ottla run" sets. Unset it.');
}
