/** The keys with which a listener accepts tickets. The keytab is read again while the broker runs, so keys can be rotated. */
import { ConfigError } from '../../config/config-key.ts';
import { loggedName } from '../sasl/sasl-error.ts';
import { typeName } from './encryption.ts';
import { type KeytabEntry, KeytabError, parseKeytab } from './keytab.ts';
import type { Krb5Conf } from './krb5-conf.ts';
import { loggedPrincipal, type Principal, principalText } from './principal.ts';
import { Refusal } from './refusal.ts';
import type { KeyLookup } from './ticket.ts';

export interface ServiceKeysOptions {
  /** Names the keytab at the start of a sentence. */
  readonly title: string;
  /** Throws ConfigError. */
  readonly read: () => Buffer;
  /** The login module's principal, which may lack its realm, or `*` for every principal of the service. */
  readonly principal: string;
  readonly serviceName: string;
  readonly conf: Krb5Conf;
  readonly warn: (message: string) => void;
}

const LISTED_MAX = 5;
/** Each attempt costs a decryption before the client has logged in. */
const TRIED_PRINCIPALS_MAX = 32;

export class ServiceKeys {
  readonly #options: ServiceKeysOptions;
  #file: Buffer;
  #byPrincipal: ReadonlyMap<string, readonly KeytabEntry[]>;
  #problem: string | null = null;

  /** Throws ConfigError. */
  constructor(options: ServiceKeysOptions) {
    this.#options = options;
    this.#file = options.read();
    this.#byPrincipal = this.#select(this.#file);
  }

  get firstPrincipal(): Principal {
    return [...this.#byPrincipal.values()][0]![0]!.principal;
  }

  readonly lookup: KeyLookup = (service, open) => {
    this.#refresh();
    const keys = this.#byPrincipal.get(principalText(service));
    if (keys !== undefined) return open(keys);
    // Only the key proves whom a ticket is for. Active Directory ignores case, and all names of an account share a key.
    for (const others of [...this.#byPrincipal.values()].slice(0, TRIED_PRINCIPALS_MAX)) {
      try {
        return open(others);
      } catch (error) {
        if (!(error instanceof Refusal)) throw error;
      }
    }
    const own = this.firstPrincipal;
    let remedy =
      'the client takes the host name from bootstrap.servers and advertised.listeners, so use the same name there';
    if (service.components[0] !== own.components[0]) remedy = "correct the client's sasl.kerberos.service.name";
    else if (service.realm !== own.realm) remedy = "correct the realm of this host in the client's krb5.conf";
    throw new Refusal(
      'NOT_US',
      `the ticket is for the service principal ${loggedPrincipal(service)}, but this listener is ${listed(this.#byPrincipal.keys())}; ${remedy}`,
    );
  };

  /** Every login reads the file, because a KDC uses a new key at once, and clients do not retry a refused login. */
  #refresh(): void {
    const { read, warn } = this.#options;
    try {
      const file = read();
      if (file.equals(this.#file)) return;
      this.#file = file;
      this.#byPrincipal = this.#select(file);
      this.#problem = null;
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      if (error.message !== this.#problem) warn(`the previous Kerberos keys stay in use: ${error.message}`);
      this.#problem = error.message;
    }
  }

  #select(file: Buffer): ReadonlyMap<string, readonly KeytabEntry[]> {
    const { title, principal, serviceName, conf } = this.#options;
    try {
      const { entries, unsupportedTypes } = parseKeytab(file);
      const permitted = entries.filter(({ type }) => conf.permittedTypes.includes(type));
      const own = permitted.filter((entry) => this.#isOwn(entry.principal));
      if (own.length > 0) return Map.groupBy(own, (entry) => principalText(entry.principal));
      const found = [
        ...(permitted.length > 0
          ? [`keys for ${listed(permitted.map((entry) => principalText(entry.principal)))}`]
          : []),
        ...(permitted.length < entries.length ? ['keys that permitted_enctypes excludes'] : []),
        ...(unsupportedTypes.size > 0
          ? [`keys of the unsupported types ${listed([...unsupportedTypes].map(typeName))}`]
          : []),
      ];
      throw new ConfigError(
        `${title} has no AES key for ${loggedName(principal === '*' ? `${serviceName}/*` : principal)}. It has ` +
          `${found.join(', and ') || 'no keys'}. Correct the principal option, or export the keytab again with AES keys.`,
      );
    } catch (error) {
      if (!(error instanceof KeytabError)) throw error;
      throw new ConfigError(`${title} ${error.message}. Use the binary file that ktadd, ktutil or ktpass wrote.`);
    }
  }

  #isOwn(candidate: Principal): boolean {
    const { principal, serviceName, conf } = this.#options;
    if (principal === '*') return candidate.components[0] === serviceName;
    return (
      principalText(candidate) ===
      (principal.includes('@') ? principal : `${principal}@${conf.defaultRealm ?? candidate.realm}`)
    );
  }
}

function listed(names: Iterable<string>): string {
  const distinct = [...new Set(names)];
  return distinct.slice(0, LISTED_MAX).map(loggedName).join(', ') + (distinct.length > LISTED_MAX ? ' and others' : '');
}
