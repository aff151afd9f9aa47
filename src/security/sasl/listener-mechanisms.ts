/** Builds the server mechanisms of a SASL listener from its settings. Every problem is a ConfigError. */
import type { JWTVerifyGetKey } from 'jose';
import type { BrokerSettings } from '../../config/broker-settings.ts';
import { ConfigError, settingError } from '../../config/config-key.ts';
import { saslServerHandlers } from '../../config/definitions/known-classes.ts';
import { ListenerSettings } from '../../config/listener-settings.ts';
import { scramMechanisms } from '../../metadata/scram-credential.ts';
import type { IamRules } from '../aws-iam/admission.ts';
import { iamExchange, iamTokenValidator } from '../aws-iam/iam-server.ts';
import { TokenIssuer } from '../oidc/token-issuer.ts';
import {
  findLoginModules,
  type JaasFile,
  type LoginModule,
  SERVER_MECHANISMS,
  type ServerMechanismName,
} from './jaas.ts';
import { withPinnedScopes } from './login-pins.ts';
import type { ServerMechanism } from './mechanism.ts';
import { oauthBearerExchange } from './oauthbearer-exchange.ts';
import { TokenError, type TokenValidator } from './oauthbearer-server.ts';
import { plainExchange, plainIdentity } from './plain-server.ts';
import { ScramAccounts, type ScramSources } from './scram-accounts.ts';
import { scramPasswordCheck } from './scram-passwords.ts';
import { scramExchange } from './scram-server.ts';
import { signedTokenValidator } from './signed-tokens.ts';
import { unsecuredTokenValidator } from './unsecured-tokens.ts';

export interface MechanismSources extends ScramSources {
  readonly jaasFile: () => JaasFile | null;
  /** Returns the keys at the listener's JWKS URL. The login module may hold the TLS settings for that URL. */
  readonly keysOf: (settings: ListenerSettings, module: LoginModule) => JWTVerifyGetKey;
  readonly gssapi: (settings: ListenerSettings, module: LoginModule) => Pick<ServerMechanism, 'begin'>;
  readonly iam: IamRules;
  readonly warn: (message: string) => void;
}

const USER_PREFIX = 'user_';
/** The option of OAUTHBEARER's login module that makes its users' names and passwords IAM access keys. */
const IAM_OPTION = 'ottlaAwsIam';
/** The option that makes them clients of the listener's own token endpoint. */
const OIDC_OPTION = 'ottlaOidcSecret';
const HANDLER = 'sasl.server.callback.handler.class';
const JWKS_URL = 'sasl.oauthbearer.jwks.endpoint.url';
const AUDIENCE = 'sasl.oauthbearer.expected.audience';
const SIGNED_TOKEN_SETTINGS = [JWKS_URL, 'sasl.oauthbearer.expected.issuer', AUDIENCE] as const;
/** Each claim, the setting with its expected value, and the setting that allows it to have none. */
const VERIFIED_CLAIMS = [
  ['audience', AUDIENCE, 'sasl.oauthbearer.allow.unverified.audience'],
  ['issuer', 'sasl.oauthbearer.expected.issuer', 'sasl.oauthbearer.allow.unverified.issuer'],
] as const;

export function listenerMechanisms(
  broker: BrokerSettings,
  listenerName: string,
  sources: MechanismSources,
): ReadonlyMap<string, ServerMechanism> {
  const mechanisms = new Map<string, ServerMechanism>();
  for (const name of enabledMechanisms(new ListenerSettings(broker, listenerName))) {
    const settings = new ListenerSettings(broker, listenerName, name);
    assertHandlerFits(settings, name);
    mechanisms.set(name, {
      ...serverOf(settings, name, sources),
      reauthenticationMs: settings.number('connections.max.reauth.ms'),
    });
  }
  return mechanisms;
}

function isServerMechanism(name: string): name is ServerMechanismName {
  return SERVER_MECHANISMS.some((known) => known === name);
}

function enabledMechanisms(settings: ListenerSettings): ServerMechanismName[] {
  const name = settings.nameAsSet('sasl.enabled.mechanisms');
  const enabled = settings.list('sasl.enabled.mechanisms');
  const unsupported = enabled.find((mechanism) => !isServerMechanism(mechanism));
  if (enabled.length > 0 && unsupported === undefined) return enabled.filter(isServerMechanism);
  let problem = `${name} has ${unsupported}, which Ottla does not support`;
  if (unsupported === undefined) problem = `${name} is empty`;
  else if (isServerMechanism(unsupported.toUpperCase()))
    problem = `${name} has ${unsupported}, which is not upper case`;
  throw settingError(
    `Listener ${settings.listenerName} uses SASL, but ${problem}. Set it to one or more of ${SERVER_MECHANISMS.join(', ')}.`,
    name,
  );
}

/**
 * Throws ConfigError if the callback handler that is set with this mechanism's prefix belongs to another mechanism. A
 * handler that is set without a mechanism prefix is not checked, because the other mechanisms ignore it.
 */
function assertHandlerFits(settings: ListenerSettings, mechanism: ServerMechanismName): void {
  const handler = settings.textOrNull(HANDLER);
  const name = settings.nameAsSet(HANDLER);
  if (handler === null || !name.endsWith(`.${mechanism.toLowerCase()}.${HANDLER}`)) return;
  if (mechanism === 'AWS_MSK_IAM') throw ConfigError.invalid(name, handler, `${mechanism} takes no callback handler.`);
  const { gssapi, plain, scram, signedTokens, unsecuredTokens } = saslServerHandlers;
  const fitting: readonly string[] = {
    GSSAPI: [gssapi],
    PLAIN: [plain],
    'SCRAM-SHA-256': [scram],
    'SCRAM-SHA-512': [scram],
    OAUTHBEARER: [...signedTokens, unsecuredTokens],
  }[mechanism];
  if (!fitting.includes(handler)) throw ConfigError.invalid(name, handler, `${mechanism} needs ${fitting[0]}.`);
}

function serverOf(
  settings: ListenerSettings,
  name: ServerMechanismName,
  sources: MechanismSources,
): Omit<ServerMechanism, 'reauthenticationMs'> {
  const scram = scramMechanisms.find((mechanism) => mechanism.name === name);
  // SCRAM checks logins against the stored credentials, and Kafka starts without its module too.
  const modules = findLoginModules(settings, name, sources.jaasFile, { mayBeAbsent: scram !== undefined });
  if (name === 'GSSAPI') return sources.gssapi(settings, modules[0]!);
  if (name === 'OAUTHBEARER') {
    const issuer = issuerOf(settings, modules[0]!, sources);
    const validate = tokenValidator(settings, modules, sources, issuer);
    const acceptsIam = modules[0]!.options.has(IAM_OPTION);
    const acceptsJwts = !acceptsIam || issuer !== undefined || Boolean(settings.textOrNull(JWKS_URL));
    return { begin: () => oauthBearerExchange(validate), checkToken: validate, issuer, acceptsIam, acceptsJwts };
  }
  const passwords = passwordsOf(modules);
  if (scram !== undefined) {
    const accounts = new ScramAccounts(scram, passwords, sources);
    return {
      begin: () => scramExchange(scram, accounts, sources.random),
      checkPassword: scramPasswordCheck(scram, accounts),
      configuredUsers: passwords,
    };
  }
  if (passwords.size === 0) {
    sources.warn(
      `${modules[0]!.source} has no ${USER_PREFIX}<name>="password" option, so nobody can log in with ${name}`,
    );
  }
  if (name === 'AWS_MSK_IAM')
    return { begin: () => iamExchange(passwords, sources.iam, sources.random), acceptsIam: true };
  return {
    begin: () => plainExchange(passwords),
    checkPassword: (login) => plainIdentity(passwords, login),
    configuredUsers: passwords,
  };
}

/** If several modules name a user, the first password applies. A user with an empty password cannot log in. */
function passwordsOf(modules: readonly LoginModule[]): Map<string, string> {
  const options = new Map(modules.toReversed().flatMap((module) => [...module.options]));
  const users = [...options].filter(([key, password]) => key.startsWith(USER_PREFIX) && password !== '');
  return new Map(users.map(([key, password]) => [key.slice(USER_PREFIX.length), password]));
}

function issuerOf(
  settings: ListenerSettings,
  module: LoginModule,
  { clock }: MechanismSources,
): TokenIssuer | undefined {
  const secret = module.options.get(OIDC_OPTION);
  if (secret === undefined) return undefined;
  const names = [HANDLER, ...SIGNED_TOKEN_SETTINGS, 'sasl.oauthbearer.sub.claim.name'] as const;
  const conflict = names.find((name) => name !== AUDIENCE && settings.settings.get(name)?.trim());
  if (conflict === undefined) return new TokenIssuer(secret, passwordsOf([module]), clock, settings.list(AUDIENCE));
  throw settingError(
    `${settings.nameAsSet(conflict)} is set, but with --oidc listener ${settings.listenerName} accepts only its own ` +
      'JWTs. Remove the setting, or remove --oidc to use another provider.',
    settings.nameAsSet(conflict),
  );
}

function tokenValidator(
  settings: ListenerSettings,
  modules: readonly LoginModule[],
  sources: MechanismSources,
  issuer: TokenIssuer | undefined,
): TokenValidator {
  const module = modules[0]!;
  if (modules.length > 1) throw new ConfigError(`${module.source} has several OAUTHBEARER login modules. Keep one.`);
  const iamOption = module.options.get(IAM_OPTION);
  const jwt = issuer ? withPinnedScopes(issuer.validate, settings, 'scope') : jwtValidator(settings, module, sources);
  if (iamOption === undefined) return jwt;
  if (iamOption !== 'true')
    throw settingError(`${module.source} must set ${IAM_OPTION} to "true", or omit it.`, module.source);
  const iam = iamTokenValidator(passwordsOf(modules), sources.iam);
  return (token) => (token.split('.', 4).length === 3 ? jwt(token) : iam(token));
}

function jwtValidator(
  settings: ListenerSettings,
  module: LoginModule,
  { keysOf, clock, warn }: MechanismSources,
): TokenValidator {
  const { signedTokens, unsecuredTokens } = saslServerHandlers;
  const handler = settings.textOrNull(HANDLER);

  if (signedTokens.some((className) => className === handler)) {
    if (!settings.textOrNull(JWKS_URL)) {
      throw settingError(
        `${settings.nameAsSet(HANDLER)} checks signed tokens, so set ${JWKS_URL} to the file: or https: URL of the keys.`,
        settings.nameAsSet(HANDLER),
        JWKS_URL,
      );
    }
    checkUnverifiedClaims(settings, warn);
    const validate = signedTokenValidator(settings, keysOf(settings, module), clock);
    return withPinnedScopes(validate, settings, settings.text('sasl.oauthbearer.scope.claim.name'));
  }

  // Without a handler for signed tokens, Kafka ignores the settings for signed tokens and accepts unsigned tokens from
  // anyone. Ottla refuses that configuration, unless the handler for unsigned tokens is set explicitly.
  const unused = SIGNED_TOKEN_SETTINGS.find((name) => settings.settings.get(name)?.trim());
  if (module.options.has(IAM_OPTION)) {
    const conflict = handler === unsecuredTokens ? HANDLER : unused;
    if (conflict !== undefined) {
      throw settingError(
        `${settings.nameAsSet(conflict)} is set, but listener ${settings.listenerName} accepts only IAM tokens. ` +
          `Remove it, or set ${HANDLER} to ${signedTokens[0]} to accept signed JWTs too.`,
        settings.nameAsSet(conflict),
        HANDLER,
      );
    }
    return () => {
      throw new TokenError('it is a JWT, but the listener accepts only IAM tokens');
    };
  }

  if (unused !== undefined && handler !== unsecuredTokens) {
    const ownHandler = `listener.name.${settings.listenerName.toLowerCase()}.oauthbearer.${HANDLER}`;
    throw settingError(
      `${settings.nameAsSet(unused)} is set, but listener ${settings.listenerName} would accept unsigned tokens. Set ` +
        `${ownHandler} to ${signedTokens[0]}, or to ` +
        `${unsecuredTokens} if that is intended.`,
      settings.nameAsSet(unused),
      ownHandler,
    );
  }

  warn(`listener ${settings.listenerName} accepts unsigned OAUTHBEARER tokens, so a client can log in as any user`);
  const scopeClaim = module.options.get('unsecuredValidatorScopeClaimName')?.trim() || 'scope';
  return withPinnedScopes(unsecuredTokenValidator(module, clock), settings, scopeClaim);
}

/**
 * Reports the claims of signed tokens that have no expected value. Kafka 4.4 does not start with such a claim unless
 * `sasl.oauthbearer.allow.unverified.<claim>` is true. Ottla refuses only an explicit `false`, so that a configuration
 * from before these settings existed still starts.
 */
function checkUnverifiedClaims(settings: ListenerSettings, warn: MechanismSources['warn']): void {
  for (const [claim, expected, allowed] of VERIFIED_CLAIMS) {
    if (settings.parsed(expected).text) continue;
    const listener = `listener ${settings.listenerName}`;
    if (settings.boolean(allowed)) {
      warn(`${listener} accepts signed tokens of any ${claim}, because ${settings.nameAsSet(allowed)} is true`);
    } else if (settings.isSet(allowed)) {
      throw settingError(
        `${settings.nameAsSet(allowed)} is false, but ${listener} has no ${claim} to verify tokens against. ` +
          `Set ${expected}, or set ${allowed} to true.`,
        settings.nameAsSet(allowed),
        expected,
        allowed,
      );
    } else {
      const accepted = claim === 'issuer' ? 'signed tokens of any issuer' : 'only signed tokens without an audience';
      warn(`${listener} accepts ${accepted}; set ${expected}, or ${allowed}=true, as Apache Kafka 4.4 requires`);
    }
  }
}
