/**
 * Reads JAAS configurations, and finds the login module of a listener's mechanism.
 *
 *     setting:  class flag key=value … ;
 *     file:     section { class flag key=value … ; … } ; …
 */

import { decodeText } from '../../base/text-file.ts';
import { ConfigError, settingError } from '../../config/config-key.ts';
import type { ListenerSettings } from '../../config/listener-settings.ts';
import { KERBEROS_LOGIN_MODULE } from '../../config/sources/login-module-text.ts';
import { type JaasToken, JaasTokens } from './jaas-tokens.ts';

/** The mechanisms with which Ottla can log in. */
export const SASL_MECHANISMS = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER'] as const;
export type SaslMechanismName = (typeof SASL_MECHANISMS)[number];
/** The mechanisms that a listener can accept. */
export const SERVER_MECHANISMS = ['GSSAPI', ...SASL_MECHANISMS, 'AWS_MSK_IAM'] as const;
export type ServerMechanismName = (typeof SERVER_MECHANISMS)[number];

export const LOGIN_MODULE_CLASSES: Readonly<Record<ServerMechanismName, string>> = {
  GSSAPI: KERBEROS_LOGIN_MODULE,
  PLAIN: 'org.apache.kafka.common.security.plain.PlainLoginModule',
  'SCRAM-SHA-256': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  'SCRAM-SHA-512': 'org.apache.kafka.common.security.scram.ScramLoginModule',
  OAUTHBEARER: 'org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule',
  AWS_MSK_IAM: 'software.amazon.msk.auth.iam.IAMLoginModule',
};

export interface LoginModule {
  readonly className: string;
  readonly options: ReadonlyMap<string, string>;
  /**
   * Where the module is defined, for use in error messages: either a setting's bare name, or a section and its file.
   * An error can blame it in both cases, because the latter matches no setting.
   */
  readonly source: string;
}

export interface JaasFile {
  readonly path: string;
  readonly sections: ReadonlyMap<string, readonly LoginModule[]>;
}

const SERVER_SECTION = 'KafkaServer';
/** A section may contain this module, but its options differ, so GSSAPI does not use it. */
const IBM_KERBEROS_MODULE = 'com.ibm.security.auth.module.Krb5LoginModule';
const FLAGS = ['required', 'requisite', 'sufficient', 'optional'];

export function isSaslMechanism(name: string): name is SaslMechanismName {
  return (SASL_MECHANISMS as readonly string[]).includes(name);
}

/** Parses the value of a `sasl.jaas.config` setting named `source`, which holds one module. Throws ConfigError. */
export function parseJaas(text: string, source: string): LoginModule {
  const tokens = new JaasTokens(text, source);
  const module = readModule(tokens, tokens.next(), source);
  const rest = tokens.next();
  if (rest.kind !== 'end') throw tokens.error(rest.offset, 'The setting holds one login module, which ends at ";"');
  return module;
}

/** Throws ConfigError. */
export function parseJaasFile(bytes: Buffer, path: string): JaasFile {
  const tokens = new JaasTokens(decodeFile(bytes, path), `The JAAS file ${path}`);
  const sections = new Map<string, LoginModule[]>();
  for (let name = tokens.next(); name.kind !== 'end'; name = tokens.next()) {
    if (name.kind === ';' && sections.size > 0) continue;
    if (!isText(name) || tokens.next().kind !== '{') {
      throw tokens.error(name.offset, `Expected a section, such as ${SERVER_SECTION} { … };`);
    }
    if (sections.has(name.text)) throw tokens.error(name.offset, 'An earlier section has the same name; merge them');
    const modules: LoginModule[] = [];
    for (let token = tokens.next(); token.kind !== '}'; token = tokens.next()) {
      if (token.kind === 'end') throw tokens.error(name.offset, 'Close the section with };');
      modules.push(readModule(tokens, token, `Section ${name.text} of ${path}`));
    }
    sections.set(name.text, modules);
  }
  return { path, sections };
}

/**
 * Returns the login modules for a mechanism, of which there is at least one. They come from
 * `listener.name.<listener>.<mechanism>.sasl.jaas.config`, or else from the section `<listener>.KafkaServer` or
 * `KafkaServer` of the file. As in Kafka, a `sasl.jaas.config` without both prefixes does not count, and the file is
 * read only if it is needed. With `mayBeAbsent`, a section that has only other modules yields none. Throws ConfigError.
 */
export function findLoginModules(
  { listenerName, settings }: Pick<ListenerSettings, 'listenerName' | 'settings'>,
  mechanism: ServerMechanismName,
  readFile: () => JaasFile | null,
  { mayBeAbsent = false } = {},
): readonly LoginModule[] {
  const className = LOGIN_MODULE_CLASSES[mechanism];
  const name = jaasSettingName(listenerName, mechanism);

  const text = settings.get(name);
  if (text !== undefined) {
    const module = parseJaas(text, name);
    if (module.className === className) return [module];
    throw settingError(
      `${name} names the login module ${module.className}, but ${mechanism} needs ${className}.`,
      name,
    );
  }

  const byDefault =
    mechanism === 'GSSAPI' && !settings.has('sasl.enabled.mechanisms')
      ? ` sasl.enabled.mechanisms is not set, and its default is GSSAPI (Kerberos). The others are ${SASL_MECHANISMS.join(', ')}.`
      : '';
  const file = readFile();
  const section =
    file?.sections.get(`${listenerName.toLowerCase()}.${SERVER_SECTION}`) ?? file?.sections.get(SERVER_SECTION);
  if (section === undefined || section.length === 0) {
    const inFile =
      file === null
        ? 'name a JAAS file with -Djava.security.auth.login.config in KAFKA_OPTS'
        : `add a ${SERVER_SECTION} section with that login module to ${file.path}`;
    const unprefixed = settings.has('sasl.jaas.config') ? ' sasl.jaas.config applies only with these prefixes.' : '';
    throw settingError(
      `Listener ${listenerName} enables ${mechanism}, but has no JAAS configuration for it. ` +
        `Set ${name}=${className} required …; or ${inFile}.${unprefixed}${byDefault}`,
      name,
      'sasl.jaas.config',
    );
  }

  for (const module of section) assertSupported(module);
  const matching = section.filter((module) => module.className === className);
  for (const module of matching) assertNoPlaceholder(module);
  if (matching.length > 0 || mayBeAbsent) return matching;
  throw settingError(
    `${section[0]!.source} has no login module for ${mechanism}, which listener ${listenerName} enables. ` +
      `Add ${className}, or remove ${mechanism} from sasl.enabled.mechanisms.${byDefault}`,
    'sasl.enabled.mechanisms',
  );
}

export function jaasSettingName(listenerName: string, mechanism: string): string {
  return `listener.name.${listenerName}.${mechanism}.sasl.jaas.config`.toLowerCase();
}

export function assertSupported({ className, source }: LoginModule): void {
  const known = [...new Set(Object.values(LOGIN_MODULE_CLASSES))];
  if (!known.includes(className) && className !== IBM_KERBEROS_MODULE) {
    throw new ConfigError(
      `${source} names the login module ${className}. Ottla runs no Java classes, and has only these built in: ${known.join(', ')}.`,
    );
  }
}

/**
 * Java replaces `${name}` with a system property, but Ottla does not. Such a value is refused, because the placeholder
 * itself could otherwise become a password.
 */
export function assertNoPlaceholder({ options, source }: LoginModule): void {
  for (const [key, value] of options) {
    const start = value.indexOf('${');
    if (start < 0 || !value.includes('}', start)) continue;
    throw settingError(
      `${source} refers to a Java system property in ${key}, which Ottla does not expand. Write the value itself, or use sasl.jaas.config.`,
      'sasl.jaas.config',
    );
  }
}

function readModule(tokens: JaasTokens, first: JaasToken, source: string): LoginModule {
  if (!isText(first) || !/^[\w$.]+$/.test(first.text)) {
    const advice = first.kind === 'string' ? ', without quotes around the whole value' : '';
    throw tokens.error(first.offset, `Expected the class name of a login module${advice}`);
  }
  const flag = tokens.next();
  if (!isText(flag) || !FLAGS.includes(flag.text.toLowerCase())) {
    throw tokens.error(flag.offset, 'Expected "required" after the class name. Only the last option ends with ";"');
  }
  const options = new Map<string, string>();
  for (let key = tokens.next(); key.kind !== ';'; key = tokens.next()) {
    if (!isText(key)) throw tokens.error(key.offset, 'Expected an option, or the ";" that ends the login module');
    const value = tokens.next().kind === '=' ? tokens.next() : null;
    if (value === null || !isText(value)) throw tokens.error(key.offset, 'Write each option as name="value"');
    if (`${key.text}${value.text}`.includes('\ufffd')) {
      throw tokens.error(key.offset, 'The option is not valid UTF-8. Save the configuration as UTF-8');
    }
    options.set(key.text, value.text);
  }
  return { className: first.text, options, source };
}

function isText({ kind }: JaasToken): boolean {
  return kind === 'word' || kind === 'string';
}

function decodeFile(bytes: Buffer, path: string): string {
  const text = decodeText(bytes);
  if (text.includes('\0')) throw new ConfigError(`The JAAS file ${path} is not UTF-8 text. Save it as UTF-8.`);
  return text;
}

/** Gives the listener `to` the section that applies to the listener `from`. */
export function withServerSectionOf(file: JaasFile, { from, to }: Readonly<Record<'from' | 'to', string>>): JaasFile {
  const section =
    file.sections.get(`${from.toLowerCase()}.${SERVER_SECTION}`) ?? file.sections.get(SERVER_SECTION) ?? [];
  return { ...file, sections: new Map([...file.sections, [`${to.toLowerCase()}.${SERVER_SECTION}`, section]]) };
}
