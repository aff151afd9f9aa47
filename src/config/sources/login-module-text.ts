/** Writes the values of `sasl.jaas.config` settings. */

export interface Login {
  readonly username: string;
  readonly password: string;
}

/** The mechanisms that authenticate with a user name and a password. */
export const PASSWORD_MECHANISMS: readonly string[] = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512'];

export const KERBEROS_LOGIN_MODULE = 'com.sun.security.auth.module.Krb5LoginModule';
/** The option of that module in which `--kerberos` passes the brokers' keys. */
export const INLINE_KEYTAB_OPTION = 'ottlaKeyTab';
/** The option of PLAIN's module that keeps its own login working where PLAIN is not enabled. */
export const NODE_LOGIN_OPTION = 'ottlaNodeLogin';

const CLASSES: Readonly<Record<string, string>> = {
  PLAIN: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  OAUTHBEARER: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
  AWS_MSK_IAM: 'software.amazon.msk.auth.iam.IAMLoginModule',
};

export interface LoginModuleContent {
  /** The login for outgoing connections. */
  readonly own?: Login | undefined;
  /** The logins that a listener accepts. */
  readonly users?: readonly Login[];
  readonly extra?: Readonly<Record<string, string>>;
}

export function loginModuleText(mechanism: string, { own, users = [], extra = {} }: LoginModuleContent): string {
  const className = CLASSES[mechanism] ?? 'org.apache.kafka.common.security.scram.ScramLoginModule';
  const options = [
    ...(own === undefined ? [] : [`username=${jaasQuoted(own.username)}`, `password=${jaasQuoted(own.password)}`]),
    ...users.map(({ username, password }) => `${jaasQuoted(`user_${username}`)}=${jaasQuoted(password)}`),
    ...Object.entries(extra).map(([name, value]) => `${name}=${jaasQuoted(value)}`),
  ];
  return `${[className, 'required', ...options].join(' ')};`;
}

export function loginModuleSetting(listenerName: string, mechanism: string): string {
  return `listener.name.${listenerName}.${mechanism}.sasl.jaas.config`.toLowerCase();
}

/**
 * Quotes a JAAS option value. The `$` of `${` is escaped too, because `config.providers` would otherwise treat it as
 * the start of a reference.
 */
export function jaasQuoted(text: string): string {
  const octal = (character: string): string => `\\${character.charCodeAt(0).toString(8).padStart(3, '0')}`;
  return `"${text.replace(/["\\]/g, '\\$&').replace(/\p{Cc}|\$(?=\{)/gu, octal)}"`;
}
