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

export interface LoginModuleContent {
  /** The login for outgoing connections. */
  readonly own?: Login | undefined;
  /** The logins that a listener accepts. */
  readonly users?: readonly Login[];
}

export function loginModuleText(mechanism: string, { own, users = [] }: LoginModuleContent): string {
  const className = mechanism === 'PLAIN' ? 'plain.PlainLoginModule' : 'scram.ScramLoginModule';
  const options = [
    ...(own === undefined ? [] : [`username=${jaasQuoted(own.username)}`, `password=${jaasQuoted(own.password)}`]),
    ...users.map(({ username, password }) => `${jaasQuoted(`user_${username}`)}=${jaasQuoted(password)}`),
  ];
  return `${[`org.apache.kafka.common.security.${className}`, 'required', ...options].join(' ')};`;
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
