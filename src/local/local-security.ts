/**
 * The secrets and files behind `--tls`, `--user` and `--acl`, and behind the same options of `Broker.start`. They are
 * prepared in memory, and saved only once the data directory is locked. The files lie directly in that directory,
 * because Apache Kafka ignores unknown files in a log directory but refuses unknown folders.
 */
import { resolve } from 'node:path';
import { errorMessage } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';
import { OttlaError } from '../base/ottla-error.ts';
import { systemClock, systemRandom } from '../base/system.ts';
import { elementsOf } from '../config/config-value.ts';
import { splitListener } from '../config/listeners.ts';
import { composeSettings, type NodeConfigSources } from '../config/sources/compose-settings.ts';
import type { Login } from '../config/sources/login-module-text.ts';
import { protocolOf, type SecurityFlagNames, type SecurityFlags } from '../config/sources/security-flags.ts';
import { replaceFileWithMode } from '../io/private-files.ts';
import { StartError } from '../node/public-errors.ts';
import { CA_CERTIFICATE_FILE } from '../quorum/directory-contents.ts';
import { type Certificates, prepareCertificates } from './certificates.ts';
import { CLIENT_MECHANISM, removeClientProperties, writeClientProperties } from './client-properties.ts';

export interface SecurityOptions {
  readonly tls: boolean;
  readonly users: readonly Login[];
  readonly acl: boolean;
  readonly names: SecurityFlagNames;
}

/** What a client needs in order to connect, except the password. */
export interface ClientSettings {
  readonly securityProtocol: string;
  readonly saslMechanism: string | null;
  readonly username: string | null;
  readonly caFile: string | null;
  readonly propertiesFile: string;
}

/** The nodes authenticate to each other as this user, with a password that is generated at each start. */
const NODE_USERNAME = 'ottla-node';
const NODE_PASSWORD_BYTES = 32;

/** Returns what is wrong with the options, or null. The text never contains a password. */
export function securityOptionsProblem({ users, acl, names }: SecurityOptions): string | null {
  if (acl && users.length === 0) {
    return `${names.acl} needs ${names.sasl}, because ACLs apply to authenticated users. The first user is a super user.`;
  }
  for (const [index, { username, password }] of users.entries()) {
    // An invalid name may be a password in the wrong place, so it is not quoted.
    if (!/^[\p{L}\p{N}_.@+-]+$/u.test(username)) {
      return `${names.sasl}: the name of user ${index + 1} must consist of letters, digits and the characters _ . @ + -`;
    }
    const subject = `${names.sasl}: the user ${username}`;
    if (username === NODE_USERNAME) return `${subject} is reserved for the brokers themselves. Choose another name.`;
    if (username === 'ANONYMOUS') return `${subject} stands for unauthenticated clients. Choose another name.`;
    if (users.findIndex((user) => user.username === username) < index) return `${subject} is given twice.`;
    if (password === '') return `${subject} has an empty password.`;
    if (/[\0\ufffd\p{Cs}]/u.test(password)) return `${subject} has a password that contains NUL or is not valid UTF-8.`;
  }
  return null;
}

export class LocalSecurity {
  /** Undefined if no option is set. */
  readonly flags: SecurityFlags | undefined;
  /** The settings for clients. They refer to files, so this is null until `save` has written those files. */
  client: ClientSettings | null = null;
  readonly #certificates: Certificates | null;

  private constructor(flags: SecurityFlags | undefined, certificates: Certificates | null) {
    this.flags = flags;
    this.#certificates = certificates;
  }

  /**
   * Prepares the secrets in memory. `place` is called only if TLS is enabled, and returns a null directory for an
   * ephemeral broker. Rejects with StartError.
   */
  static async prepare(
    { tls, users, acl, names }: SecurityOptions,
    place: () => { readonly directory: string | null; readonly hosts: readonly string[] },
  ): Promise<LocalSecurity> {
    if (!tls && users.length === 0) return new LocalSecurity(undefined, null);
    const certificates = !tls
      ? null
      : await prepareCertificates({ ...place(), nowMs: systemClock.nowMs() }).catch((cause: unknown) => {
          throw cause instanceof OttlaError ? cause : new StartError(`${names.tls}: ${errorMessage(cause)}`, { cause });
        });
    const node = { username: NODE_USERNAME, password: systemRandom.bytes(NODE_PASSWORD_BYTES).toString('hex') };
    const flags = {
      tls: certificates === null ? null : { ...certificates.broker, caPem: certificates.authority.certificatePem },
      sasl: users.length === 0 ? null : { users, node },
      acl,
      names,
    };
    return new LocalSecurity(flags, certificates);
  }

  get caCertificate(): string | null {
    return this.flags?.tls?.caPem ?? null;
  }

  /** Writes the files into the locked data directory. Throws StartError. */
  save(directory: string, logger: Logger): void {
    if (this.flags === undefined) removeClientProperties(directory);
    else this.#write(directory, this.flags, this.#certificates?.unsaved ?? []);
    if (this.#certificates?.replacesAuthority !== true) return;
    logger.warn('created a new certificate authority, because the previous one was deleted or expires soon', {
      path: this.client?.caFile,
    });
  }

  /** Writes only the files that clients need. An ephemeral broker's keys stay in memory. Throws StartError. */
  saveForClients(directory: string): void {
    const files = this.#certificates?.unsaved.filter(({ name }) => name === CA_CERTIFICATE_FILE) ?? [];
    if (this.flags !== undefined) this.#write(directory, this.flags, files);
  }

  #write(directory: string, flags: SecurityFlags, files: Certificates['unsaved']): void {
    try {
      for (const { name, text, mode } of files) replaceFileWithMode(resolve(directory, name), text, mode);
      this.client = {
        securityProtocol: protocolOf(flags),
        saslMechanism: flags.sasl === null ? null : CLIENT_MECHANISM,
        username: flags.sasl?.users[0]?.username ?? null,
        caFile: flags.tls === null ? null : resolve(directory, CA_CERTIFICATE_FILE),
        propertiesFile: writeClientProperties(resolve(directory), flags),
      };
    } catch (cause) {
      throw new StartError(`Cannot write the security files to ${directory}: ${errorMessage(cause)}`, { cause });
    }
  }
}

/**
 * Returns the hosts that a node listens on or advertises, and the directory of its metadata log. These are read from
 * the unvalidated settings: they are needed to prepare the certificate, and the configuration cannot be validated
 * until it includes that certificate.
 */
export function placeOfNode(sources: NodeConfigSources, isEphemeral: boolean) {
  const { settings } = composeSettings(sources);
  const entries = [settings.get('listeners') ?? 'PLAINTEXT://:9092', settings.get('advertised.listeners') ?? ''];
  const hosts = entries.flatMap(elementsOf).flatMap((entry) => splitListener(entry)?.host ?? []);
  const [firstLogDir = '/tmp/kafka-logs'] = elementsOf(settings.get('log.dirs') ?? settings.get('log.dir') ?? '');
  return { hosts, directory: isEphemeral ? null : resolve(settings.get('metadata.log.dir')?.trim() || firstLogDir) };
}
