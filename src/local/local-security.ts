/**
 * The secrets and files behind `--tls`, `--user` and the flags that need it, and behind the same options of
 * `Broker.start`. They are prepared in memory, and saved only once the data directory is locked. The files lie directly
 * in that directory, because Apache Kafka ignores unknown files in a log directory but refuses unknown folders.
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
import {
  clientMechanismOf,
  protocolOf,
  type SecurityFlagNames,
  type SecurityFlags,
} from '../config/sources/security-flags.ts';
import {
  isPresent,
  OWNER_ONLY,
  privateTemporaryDirectory,
  readTextIfPresent,
  removeTemporaryDirectory,
  replaceFileWithMode,
} from '../io/private-files.ts';
import { StartError } from '../node/public-errors.ts';
import { isDataDirOnePath } from '../node/settings/data-dir.ts';
import { CA_CERTIFICATE_FILE, KDC_STATE_FILE, OIDC_SECRET_FILE } from '../quorum/directory-contents.ts';
import { ignoringNewSecrets } from '../quorum/ignored-files.ts';
import type { KdcControl } from '../toolkit/control-api/kdc/kdc-control.ts';
import type { KerberosFiles } from '../toolkit/public/kerberos.ts';
import { type Certificates, certifiedNames, prepareCertificates } from './certificates.ts';
import { invalidOption } from './checked-options.ts';
import { removeClientProperties, writeAddress, writeClientProperties } from './client-properties.ts';
import { type LocalKerberos, removeLocalKerberos, startLocalKerberos } from './kerberos/local-kerberos.ts';

export interface SecurityOptions {
  readonly tls: boolean;
  readonly users: readonly Login[];
  readonly kerberos: boolean;
  readonly awsIam: boolean;
  readonly oidc: boolean;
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
  readonly awsIam?: boolean;
  readonly oidc?: boolean;
  /** The GSSAPI login, which is an alternative to the login above. */
  readonly kerberos: KerberosFiles | null;
}

/** The nodes authenticate to each other as this user, with a password that is generated at each start. */
const NODE_USERNAME = 'ottla-node';
const NODE_PASSWORD_BYTES = 32;
const OIDC_SECRET_BYTES = 32;
const EVENT_HUBS_USERNAME = '$ConnectionString';
/** The name becomes part of a keytab's file name. */
const PRINCIPAL_LENGTH_MAX = 128;
const NEEDS_USERS = {
  kerberos: "because the KDC's principals are those users.",
  awsIam: 'whose name and password are the access key ID and the secret key.',
  oidc: 'whose name and password are the client ID and the client secret.',
  acl: 'because ACLs apply to authenticated users. The first user is a super user.',
};

/** Throws a StartError. */
export function securityOf(
  {
    tls = false,
    users = [],
    kerberos = false,
    awsIam = false,
    oidc = false,
    acl = false,
  }: Partial<Omit<SecurityOptions, 'names'>>,
  nameOf = (option: Exclude<keyof SecurityOptions, 'names'>): string => `'${option}'`,
): SecurityOptions {
  const names = {
    tls: nameOf('tls'),
    sasl: nameOf('users'),
    kerberos: nameOf('kerberos'),
    awsIam: nameOf('awsIam'),
    oidc: nameOf('oidc'),
    acl: nameOf('acl'),
  };
  const logins = users.map(({ username, password }) => ({ username, password }));
  const security = { tls, users: logins, kerberos, awsIam, oidc, acl, names };
  for (const name of ['kerberos', 'awsIam', 'oidc', 'acl'] as const) {
    if (security[name] && users.length === 0)
      throw invalidOption(`${names[name]} needs ${names.sasl}, ${NEEDS_USERS[name]}`, name);
  }
  const problem = usersProblem(security);
  if (problem !== null) throw invalidOption(problem, 'users');
  return security;
}

/** Returns what is wrong with the users, or null. The text never contains a password. */
function usersProblem({ users, kerberos, names }: SecurityOptions): string | null {
  for (const [index, { username, password }] of users.entries()) {
    // An invalid name may be a password in the wrong place, so it is not quoted.
    if (username !== EVENT_HUBS_USERNAME && !/^[\p{L}\p{N}_.@+-]+$/u.test(username)) {
      const advice = username === '' ? `. In a shell, put ${EVENT_HUBS_USERNAME} in single quotes.` : '';
      return `${names.sasl}: the name of user ${index + 1} must consist of letters, digits and the characters _ . @ + -${advice}`;
    }
    const subject = `${names.sasl}: the user ${username}`;
    if (username === NODE_USERNAME) return `${subject} is reserved for the brokers themselves. Choose another name.`;
    if (username === 'ANONYMOUS') return `${subject} stands for unauthenticated clients. Choose another name.`;
    if (users.findIndex((user) => user.username === username) < index) return `${subject} is given twice.`;
    if (kerberos && (/[^\w.+-]/.test(username) || username.length > PRINCIPAL_LENGTH_MAX)) {
      return (
        `${subject} cannot be a Kerberos principal. With ${names.kerberos}, a name has no realm, and consists of at ` +
        `most ${PRINCIPAL_LENGTH_MAX} ASCII letters, digits and the characters _ . + -`
      );
    }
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
  readonly #kerberos: LocalKerberos | null;
  #temporaryDirectory: string | null = null;

  private constructor(
    flags: SecurityFlags | undefined,
    certificates: Certificates | null,
    kerberos: LocalKerberos | null,
  ) {
    this.flags = flags;
    this.#certificates = certificates;
    this.#kerberos = kerberos;
  }

  /**
   * Prepares the secrets in memory, and starts the KDC, which runs until `close`. `place` is called only for TLS
   * and SASL, and returns a null directory for an ephemeral broker. Rejects with StartError.
   */
  static async prepare(
    { tls, users, kerberos, awsIam, oidc, acl, names }: SecurityOptions,
    place: () => {
      readonly directory: string | null;
      readonly hosts: readonly string[];
      readonly settings: ReadonlyMap<string, string>;
    },
  ): Promise<LocalSecurity> {
    if (!tls && users.length === 0) return new LocalSecurity(undefined, null, null);
    const certificates = !tls
      ? null
      : await prepareCertificates({ ...place(), nowMs: systemClock.nowMs() }).catch(failureOf(names.tls));
    const secretBase64 = oidc ? await oidcSecret(place().directory).catch(failureOf(names.oidc)) : null;
    const kdcPlace = kerberos ? place() : null;
    const started =
      kdcPlace &&
      (await startLocalKerberos({ ...kdcPlace, hosts: certifiedNames(kdcPlace.hosts), users }).catch(
        failureOf(names.kerberos),
      ));
    const node = { username: NODE_USERNAME, password: systemRandom.bytes(NODE_PASSWORD_BYTES).toString('hex') };
    const clientMechanism = clientMechanismOf(place().settings, tls ? 'SASL_SSL' : 'SASL_PLAINTEXT');
    const flags = {
      tls: certificates === null ? null : { ...certificates.broker, caPem: certificates.authority.certificatePem },
      sasl: users.length === 0 ? null : { users, node, clientMechanism },
      kerberos: started?.flag ?? null,
      awsIam,
      oidc: secretBase64 === null ? null : { secretBase64 },
      acl,
      names,
    };
    const security = new LocalSecurity(flags, certificates, started);
    // Kerberos clients cannot do without files, so even an embedded, ephemeral broker writes them.
    if (kdcPlace?.directory === null) await security.closingOnFailure(async () => security.saveForClients());
    return security;
  }

  get kdc(): KdcControl | null {
    return this.#kerberos?.kdc ?? null;
  }

  get kerberos(): KerberosFiles | null {
    return this.client?.kerberos ?? null;
  }

  get caCertificate(): string | null {
    return this.flags?.tls?.caPem ?? null;
  }

  /** Returns the token endpoint of the first of these brokers, or null without OIDC. */
  oidcTokenUrl(bootstrapServers: string): string | null {
    if (!this.flags?.oidc) return null;
    return `${this.flags.tls === null ? 'http' : 'https'}://${bootstrapServers.split(',')[0]}/oauth/token`;
  }

  /** Writes the files into the locked data directory. Throws StartError. */
  save(directory: string, logger: Logger): void {
    if (this.#kerberos === null && isPresent(resolve(directory, KDC_STATE_FILE))) removeLocalKerberos(directory);
    const oidc = this.flags?.oidc;
    const secrets = oidc ? [{ name: OIDC_SECRET_FILE, text: `${oidc.secretBase64}\n`, mode: OWNER_ONLY }] : [];
    const { flags } = this;
    const files = [...(this.#certificates?.unsaved ?? []), ...secrets];
    if (flags === undefined) removeClientProperties(directory);
    else ignoringNewSecrets(directory, () => this.#write(directory, flags, files));
    if (this.#kerberos?.lostPort) {
      logger.warn('the KDC has a new port, because its previous one is in use; clients must read krb5.conf again', {
        previousPort: this.#kerberos.lostPort,
        kdcAddress: this.kerberos?.kdcAddress,
      });
    }
    if (this.#certificates?.replacesAuthority !== true) return;
    logger.warn('created a new certificate authority, because the previous one was deleted or expires soon', {
      path: this.client?.caFile,
    });
  }

  /**
   * Writes only the files that clients need, once, into a temporary directory. An ephemeral broker's keys stay in
   * memory. Throws StartError.
   */
  saveForClients(): void {
    if (this.flags === undefined || this.client !== null) return;
    try {
      this.#temporaryDirectory = privateTemporaryDirectory();
    } catch (cause) {
      throw new StartError(
        `Cannot write the clients' files (${errorMessage(cause)}). Set TMPDIR to a writable directory.`,
        { cause },
      );
    }
    const files = this.#certificates?.unsaved.filter(({ name }) => name === CA_CERTIFICATE_FILE) ?? [];
    this.#write(this.#temporaryDirectory, this.flags, files);
  }

  /** Adds the address to the clients' files once it is known. A failure is no reason to stop a running broker. */
  saveAddress(bootstrapServers: string, logger: Logger): void {
    if (this.client === null) return;
    const { propertiesFile, kerberos } = this.client;
    for (const path of [propertiesFile, ...(kerberos ? [kerberos.propertiesFile, kerberos.librdkafkaFile] : [])]) {
      try {
        writeAddress(path, bootstrapServers);
      } catch (error) {
        logger.warn('cannot update bootstrap.servers in a client file; give clients the address separately', {
          path,
          error: errorMessage(error),
        });
      }
    }
  }

  /** Stops the KDC, and removes the temporary files. It is idempotent. */
  async close(): Promise<void> {
    await this.#kerberos?.close();
    if (this.#temporaryDirectory !== null) removeTemporaryDirectory(this.#temporaryDirectory);
  }

  async closingOnFailure<Result>(start: () => Promise<Result>): Promise<Result> {
    try {
      return await start();
    } catch (error) {
      await this.close();
      throw error;
    }
  }

  #write(directory: string, flags: SecurityFlags, files: Certificates['unsaved']): void {
    try {
      for (const { name, text, mode } of files) replaceFileWithMode(resolve(directory, name), text, mode);
      this.client = {
        securityProtocol: protocolOf(flags),
        saslMechanism: flags.sasl?.clientMechanism ?? null,
        username: flags.sasl?.users[0]?.username ?? null,
        caFile: flags.tls === null ? null : resolve(directory, CA_CERTIFICATE_FILE),
        awsIam: flags.awsIam,
        oidc: flags.oidc !== null,
        ...(this.#kerberos?.save(resolve(directory), flags) ?? {
          propertiesFile: writeClientProperties(resolve(directory), flags),
          kerberos: null,
        }),
      };
    } catch (cause) {
      throw new StartError(`Cannot write the security files to ${directory}: ${errorMessage(cause)}`, { cause });
    }
  }
}

/** The secret is kept in the data directory, so that tokens stay valid after a restart. */
async function oidcSecret(directory: string | null): Promise<string> {
  const path = directory === null ? null : resolve(directory, OIDC_SECRET_FILE);
  const saved = path === null ? null : readTextIfPresent(path);
  const secret = saved === null ? systemRandom.bytes(OIDC_SECRET_BYTES) : Buffer.from(saved.trim(), 'base64');
  if (secret.length !== OIDC_SECRET_BYTES) throw new Error(`${path} is damaged. Delete it to get a new signing key.`);
  return secret.toString('base64');
}

function failureOf(flagName: string): (cause: unknown) => never {
  return (cause) => {
    throw cause instanceof OttlaError ? cause : new StartError(`${flagName}: ${errorMessage(cause)}`, { cause });
  };
}

/**
 * Returns the hosts that a node listens on or advertises, and the directory of its metadata log. These are read from
 * the unvalidated settings: they are needed to prepare the certificate, and the configuration cannot be validated
 * until it includes that certificate.
 */
export function placeOfNode(sources: NodeConfigSources, isEphemeral: boolean) {
  const { settings, dataPath } = composeSettings({
    ...sources,
    isDataDirOnePath: (given, findings) => isDataDirOnePath(given, sources, findings),
  });
  const entries = [settings.get('listeners') ?? 'PLAINTEXT://:9092', settings.get('advertised.listeners') ?? ''];
  const hosts = entries.flatMap(elementsOf).flatMap((entry) => splitListener(entry)?.host ?? []);
  const [firstLogDir = '/tmp/kafka-logs'] = elementsOf(settings.get('log.dirs') ?? settings.get('log.dir') ?? '');
  return {
    settings,
    hosts,
    directory: isEphemeral ? null : resolve(settings.get('metadata.log.dir')?.trim() || dataPath || firstLogDir),
  };
}
