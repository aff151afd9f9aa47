/** Builds a client's SASL logins from the flags and the `sasl.*` settings of Java or librdkafka. */
import { systemClock, systemRandom } from '../../../base/system.ts';
import { ConfigError } from '../../../config/config-key.ts';
import { KERBEROS_LOGIN_MODULE, type Login, PASSWORD_MECHANISMS } from '../../../config/sources/login-module-text.ts';
import { httpPoster } from '../../../net/http-post.ts';
import { CLI_PROPERTIES_FILE } from '../../../quorum/directory-contents.ts';
import { configuredLogin } from '../../../security/sasl/client/configured-login.ts';
import type { SaslLogin } from '../../../security/sasl/client/sasl-login.ts';
import {
  isSaslMechanism,
  type LoginModule,
  parseJaas,
  SASL_MECHANISMS,
  type SaslMechanismName,
} from '../../../security/sasl/jaas.ts';
import { allowsWeakCertificates } from '../../../security/tls/tls-settings.ts';
import { type ClientModule, jaasFileLogin } from './client-jaas.ts';
import { asListenerSettings, type ClientSettings } from './client-settings.ts';
import { loadStores } from './client-tls.ts';
import { PASSWORD_VARIABLE } from './security-flags.ts';

export interface ClientSasl {
  /** The logins to try, in order. There are several if the user named no mechanism. */
  readonly logins: readonly SaslLogin[];
  /** Undefined if the login has no password, as with OAUTHBEARER. */
  readonly credential: Login | undefined;
  /** Whether the user's settings ask to send the password itself, even over a connection that others can read. */
  readonly allowsClearText: boolean;
  /** It is set if the login is from a JAAS file. */
  readonly jaasPath?: string | undefined;
}

export interface SaslOverrides {
  readonly login: Login | undefined;
  readonly mechanism: string | undefined;
  readonly environment: NodeJS.ProcessEnv;
  /** If true, there are neither flags nor a password variable to advise. */
  readonly isFromVariables: boolean;
  readonly isKafkaTool: boolean;
}

/** PLAIN is last, because it reveals the password to the server. */
const DETECTION_ORDER = ['SCRAM-SHA-256', 'SCRAM-SHA-512', 'PLAIN'] as const;
const TOKEN_TIMEOUT_MS = 10_000;
const OIDC_HANDLER = 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginCallbackHandler';

/** Rejects with ConfigError. */
export async function loadSasl(values: ClientSettings, overrides: SaslOverrides): Promise<ClientSasl> {
  const named = mechanismOf(values, overrides);
  const module = loginModuleOf(values, named, overrides);
  const settings = asListenerSettings(
    usesOidc(values) ? new Map([['sasl.login.callback.handler.class', OIDC_HANDLER], ...values]) : values,
  );
  // As in Kafka, the connection to a token endpoint uses the `ssl.*` options of the login module.
  const postTo = async (url: URL) =>
    httpPoster({
      url,
      stores: await loadStores(module.options),
      allowsWeakCertificates: allowsWeakCertificates(settings.settings),
      timeoutMs: TOKEN_TIMEOUT_MS,
      holdsProcess: true,
    });
  const shared = { module, settings, postTo, clock: systemClock, random: systemRandom };
  const mechanisms = named === null ? DETECTION_ORDER : [named];
  const [username, password] = ['username', 'password'].map((name) => module.options.get(name));
  return {
    logins: await Promise.all(mechanisms.map((mechanism) => configuredLogin({ ...shared, mechanism }))),
    credential: username === undefined || password === undefined ? undefined : { username, password },
    jaasPath: module.jaasPath,
    // A complete login in a Java client's file is documented to serve for HTTP as well, whatever its mechanism.
    allowsClearText: named === 'PLAIN' || (named !== null && module.source === 'sasl.jaas.config'),
  };
}

/** Returns null if the mechanism is to be detected. */
function mechanismOf(values: ClientSettings, overrides: SaslOverrides): SaslMechanismName | null {
  const setting = values.has('sasl.mechanism') ? 'sasl.mechanism' : 'sasl.mechanisms';
  const mechanism = overrides.mechanism ?? values.get(setting)?.toUpperCase() ?? '';
  // GSSAPI is the default of Java clients, so their files need not name it.
  const impliesKerberos = mechanism === '' && values.get('sasl.jaas.config')?.includes(KERBEROS_LOGIN_MODULE);
  if (overrides.login === undefined && (mechanism === 'GSSAPI' || impliesKerberos)) throw kerberosRefusal(overrides);
  if (mechanism === '' || (overrides.login !== undefined && !PASSWORD_MECHANISMS.includes(mechanism))) return null;
  if (isSaslMechanism(mechanism)) return mechanism;
  throw new ConfigError(`Set ${setting} to one of ${SASL_MECHANISMS.join(', ')}.`);
}

function kerberosRefusal({ isFromVariables, isKafkaTool }: SaslOverrides): ConfigError {
  const setting = `sasl.mechanism to one of ${PASSWORD_MECHANISMS.join(', ')}`;
  if (isFromVariables) return new ConfigError(`Kerberos (GSSAPI) is not supported. Set ${setting}.`);
  const [condition, remedy] = isKafkaTool
    ? ["uses Ottla's test KDC", `set ${setting}, and a login in sasl.jaas.config`]
    : ['was started with --kerberos', 'add --user NAME:PASSWORD'];
  return new ConfigError(
    `This command cannot log in with Kerberos (GSSAPI). If the broker ${condition}, use ` +
      `${CLI_PROPERTIES_FILE}, which is next to its client.properties. Otherwise, ${remedy}.`,
  );
}

function loginModuleOf(values: ClientSettings, mechanism: string | null, overrides: SaslOverrides): ClientModule {
  if (overrides.login !== undefined) return moduleOf('--user', { ...overrides.login });
  const jaas = values.get('sasl.jaas.config');
  if (jaas !== undefined) return parseJaas(jaas, 'sasl.jaas.config');

  const hasLibrdkafkaLogin = values.has('sasl.username') || values.has('sasl.oauthbearer.config') || usesOidc(values);
  const inFile = overrides.isKafkaTool && !hasLibrdkafkaLogin ? jaasFileLogin(overrides.environment) : undefined;
  if (inFile?.className === KERBEROS_LOGIN_MODULE) throw kerberosRefusal(overrides);
  if (inFile !== undefined) return inFile;

  if (mechanism === 'OAUTHBEARER') return usesOidc(values) ? oidcModule(values) : unsecuredTokenModule(values);
  const username = values.get('sasl.username');
  const password = values.get('sasl.password') || overrides.environment[PASSWORD_VARIABLE];
  const [orFlag, orVariable] = overrides.isFromVariables ? ['', ''] : [', or pass --user', ` or ${PASSWORD_VARIABLE}`];
  if (!username && overrides.isKafkaTool) {
    throw new ConfigError(
      'There is no login. Set sasl.jaas.config, or name a JAAS file with -Djava.security.auth.login.config in KAFKA_OPTS.',
    );
  }
  if (!username) throw new ConfigError(`There is no login. Set sasl.jaas.config or sasl.username${orFlag}.`);
  if (!password) throw new ConfigError(`sasl.username has no password. Set sasl.password${orVariable}.`);
  return moduleOf('sasl.username', { username, password });
}

function usesOidc(values: ClientSettings): boolean {
  return values.get('sasl.oauthbearer.method')?.toLowerCase() === 'oidc';
}

function oidcModule(values: ClientSettings): LoginModule {
  const [clientId, clientSecret] = ['id', 'secret'].map((part) => {
    const name = `sasl.oauthbearer.client.${part}`;
    const value = values.get(name) || values.get(`sasl.oauthbearer.client.credentials.client.${part}`);
    if (!value) throw new ConfigError(`sasl.oauthbearer.method is oidc, so ${name} must be set.`);
    return value;
  });
  const extensions = pairsIn(values.get('sasl.oauthbearer.extensions'), ',');
  return moduleOf('sasl.oauthbearer.extensions', {
    clientId,
    clientSecret,
    'ssl.ca.location': values.get('https.ca.location'),
    'ssl.ca.pem': values.get('https.ca.pem'),
    ...Object.fromEntries(extensions.map(([name, value]) => [`extension_${name}`, value])),
  });
}

function unsecuredTokenModule(values: ClientSettings): LoginModule {
  const pairs = pairsIn(values.get('sasl.oauthbearer.config'), ' ');
  const {
    principal,
    principalClaimName = 'sub',
    scope,
    scopeClaimName = 'scope',
    lifeSeconds,
  } = Object.fromEntries(pairs);
  if (!principal) {
    throw new ConfigError(
      'OAUTHBEARER needs sasl.jaas.config, sasl.oauthbearer.method=oidc, or principal=NAME in sasl.oauthbearer.config.',
    );
  }
  const extensions = pairs.filter(([name]) => name.startsWith('extension_'));
  return moduleOf('sasl.oauthbearer.config', {
    unsecuredLoginPrincipalClaimName: principalClaimName,
    [`unsecuredLoginStringClaim_${principalClaimName}`]: principal,
    // The first character of a list claim is its separator.
    [`unsecuredLoginListClaim_${scopeClaimName}`]: scope && `,${scope}`,
    unsecuredLoginLifetimeSeconds: lifeSeconds,
    ...Object.fromEntries(
      extensions.map(([name, value]) => [name.replace('extension', 'unsecuredLoginExtension'), value]),
    ),
  });
}

function pairsIn(text: string | undefined, separator: string): [name: string, value: string][] {
  return (text?.split(separator) ?? []).flatMap((pair) => {
    const [name, ...value] = pair.trim().split('=');
    return name ? [[name, value.join('=')]] : [];
  });
}

function moduleOf(source: string, options: Readonly<Record<string, string | undefined>>): LoginModule {
  const given = Object.entries(options).flatMap(([name, value]) => (value ? [[name, value] as const] : []));
  return { className: '', options: new Map(given), source };
}
