/** The settings with which the common Node.js clients reach an embedded broker. */
import { invalid } from './errors.ts';
import { optional } from './optional.ts';
import type { ScramMechanism, UserOptions } from './security.ts';

export interface ClientConfigOptions {
  /** One of `users`, or a user from `setUser`. Defaults to the first of `users`. */
  readonly user?: string;
}

/** A login uses PLAIN if the broker enables no SCRAM. */
type LoginMechanism = ScramMechanism | 'PLAIN';
type Sasl<Mechanism> = { mechanism: Mechanism; username: string; password: string };

export type KafkajsConfig = {
  brokers: string[];
  ssl?: { ca: string };
  sasl?: Sasl<'plain'> | Sasl<'scram-sha-256'> | Sasl<'scram-sha-512'>;
};

export type PlatformaticConfig = {
  clientId: string;
  bootstrapBrokers: string[];
  tls?: { ca: string };
  sasl?: Sasl<LoginMechanism>;
};

export type RdkafkaConfig = {
  'bootstrap.servers': string;
  'security.protocol': 'plaintext' | 'ssl' | 'sasl_plaintext' | 'sasl_ssl';
  'ssl.ca.pem'?: string;
  'sasl.mechanism'?: LoginMechanism;
  'sasl.username'?: string;
  'sasl.password'?: string;
};

interface Address {
  readonly bootstrapServers: string;
  readonly caCertificate: string | null;
}

export type Login = Sasl<LoginMechanism> | null;

interface StartupLogins {
  readonly users: readonly { readonly username: string; readonly password: string }[];
  readonly clientMechanism: string | null;
}

export function loginOf(
  { users, clientMechanism }: StartupLogins,
  added: ReadonlyMap<string, UserOptions>,
  options: ClientConfigOptions | undefined,
): Login {
  const { user = users[0]?.username, ...others } = optional(options, "{ user: 'alice' }");
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) throw invalid(`The only option is user. Add ${unknown} to the returned settings instead.`);
  if (user === undefined) return null;
  if (typeof user !== 'string') throw invalid("user must be a name, such as 'alice'.");
  if (users.length === 0) throw invalid(`"${user}" cannot log in, because the broker was started without users.`);
  const logins = new Map<string, UserOptions>([...users.map((each) => [each.username, each] as const), ...added]);
  const login = logins.get(user);
  if (login === undefined) {
    throw invalid(
      `"${user}" is not one of the users from the start or from setUser (${[...logins.keys()].join(', ')}).`,
    );
  }
  const mechanism = login.mechanism ?? (clientMechanism as LoginMechanism | null);
  return mechanism && { mechanism, username: user, password: login.password };
}

export function forKafkajs({ bootstrapServers, caCertificate: ca }: Address, login: Login): KafkajsConfig {
  return {
    brokers: bootstrapServers.split(','),
    ...(ca !== null && { ssl: { ca } }),
    ...(login && { sasl: { ...login, mechanism: login.mechanism.toLowerCase() as Lowercase<LoginMechanism> } }),
  };
}

export function forPlatformatic({ bootstrapServers, caCertificate: ca }: Address, login: Login): PlatformaticConfig {
  return {
    // This client has no default ID.
    clientId: 'platformatic',
    bootstrapBrokers: bootstrapServers.split(','),
    ...(ca !== null && { tls: { ca } }),
    ...(login && { sasl: login }),
  };
}

export function forRdkafka({ bootstrapServers, caCertificate: ca }: Address, login: Login): RdkafkaConfig {
  return {
    'bootstrap.servers': bootstrapServers,
    'security.protocol': `${login === null ? '' : 'sasl_'}${ca === null ? 'plaintext' : 'ssl'}`,
    ...(ca !== null && { 'ssl.ca.pem': ca }),
    ...(login && {
      'sasl.mechanism': login.mechanism,
      'sasl.username': login.username,
      'sasl.password': login.password,
    }),
  };
}
