/**
 * Translates the TLS and SASL variables of Bitnami's image into settings. As in the image, a setting that is given as
 * a `KAFKA_CFG_…` variable takes precedence over these variables.
 */
import { elementsOf } from '../config-value.ts';
import { baseName } from '../definitions/setting-names.ts';
import { controllerNamesOf, listenerProtocols, usesSasl, usesTls } from '../listener-protocols.ts';
import { type Login, loginModuleSetting, loginModuleText, PASSWORD_MECHANISMS } from '../sources/login-module-text.ts';
import { type ImageContext, JAAS_FILE_SETTING, readSecret, readText, setFromVariable } from './image-context.ts';

export const BITNAMI_TLS_VARIABLES =
  /^KAFKA_(CERTIFICATE_PASSWORD|TLS_(TYPE|TRUSTSTORE_FILE|(\w+_)?CLIENT_AUTH))(_FILE)?$/;
export const BITNAMI_SASL_VARIABLES =
  /^KAFKA_(CLIENT_(USERS?|PASSWORDS?)|(INTER_BROKER|BROKER|CONTROLLER)_(USER|PASSWORD))(_FILE)?$/;

const MOUNTED_CONFIG_DIRECTORY = '/bitnami/kafka/config';
const CONFIG_DIRECTORY = '/opt/bitnami/kafka/config';
const JAAS_FILE = 'kafka_jaas.conf';

export function applyBitnamiSecurity(context: ImageContext): void {
  const protocols = listenerProtocols(context.settings);
  const applies = (pattern: RegExp, isUsedBy: (protocol: string) => boolean): boolean =>
    [...protocols.values()].some(isUsedBy) &&
    (context.isBitnami || Object.keys(context.environment).some((variable) => pattern.test(variable)));
  if (applies(BITNAMI_TLS_VARIABLES, usesTls)) applyTls(context, protocols);
  if (applies(BITNAMI_SASL_VARIABLES, usesSasl)) applySasl(context, protocols);
}

/**
 * Returns the value of the first of `variables` that is set. If a variable `NAME_FILE` is set, the value of `NAME` is
 * read from that file.
 */
function textOf(context: ImageContext, ...variables: string[]): string | undefined {
  for (const variable of variables) {
    const path = context.environment[`${variable}_FILE`];
    const text = path ? readSecret(context, { variable: `${variable}_FILE`, path }) : context.environment[variable];
    if (text) return text;
  }
  return undefined;
}

function settingOf({ settings }: ImageContext, name: string): string | undefined {
  return settings.get(name)?.trim();
}

function setDefault(context: ImageContext, name: string, text: string | undefined, variable?: string): void {
  if (text === undefined || context.given.has(name)) return;
  if (variable === undefined) context.settings.set(name, text);
  else setFromVariable(context, { name, variable }, text);
}

function configDirectories({ environment }: ImageContext): [mounted: string, builtIn: string] {
  return [environment['KAFKA_MOUNTED_CONF_DIR'] || MOUNTED_CONFIG_DIRECTORY, CONFIG_DIRECTORY];
}

/** Returns the path of a file in one of the image's two configuration folders. */
function findFile(context: ImageContext, name: string): string | undefined {
  return configDirectories(context)
    .map((directory) => `${directory}/${name}`)
    .find((path) => {
      try {
        return readText(context, path) !== null;
      } catch {
        // The file exists but is unreadable. It counts as found, so that the code that loads it reports the error.
        return true;
      }
    });
}

function applyTls(context: ImageContext, protocols: ReadonlyMap<string, string>): void {
  const { given, findings } = context;
  setDefault(
    context,
    'ssl.client.auth',
    textOf(context, 'KAFKA_TLS_CLIENT_AUTH') ?? 'required',
    'KAFKA_TLS_CLIENT_AUTH',
  );
  for (const [listener, protocol] of protocols) {
    const variable = `KAFKA_TLS_${listener}_CLIENT_AUTH`;
    const name = `listener.name.${listener.toLowerCase()}.ssl.client.auth`;
    if (usesTls(protocol)) setDefault(context, name, textOf(context, variable), variable);
  }

  const type = textOf(context, 'KAFKA_TLS_TYPE')?.toUpperCase() ?? 'JKS';
  if (type !== 'JKS' && type !== 'PEM') {
    findings.problem(`KAFKA_TLS_TYPE is ${type}. Use JKS or PEM.`, []);
    return;
  }

  const password = textOf(context, 'KAFKA_CERTIFICATE_PASSWORD');
  const setPassword = (name: string): void => setDefault(context, name, password, 'KAFKA_CERTIFICATE_PASSWORD');
  const setFile = (name: string, fileName: string, path = findFile(context, `certs/${fileName}`)): void => {
    if (path === undefined) {
      findings.problem(
        `A TLS listener needs ${fileName} in ${configDirectories(context)[0]}/certs. Put it there, or set ` +
          'KAFKA_MOUNTED_CONF_DIR to the folder that contains certs/.',
        [],
      );
    } else if (name.endsWith('.location')) setDefault(context, name, path);
    else setDefault(context, name, readSecret(context, { variable: 'KAFKA_TLS_TYPE', path }) ?? undefined);
  };
  const hasOwn = (pattern: RegExp): boolean => [...given.keys()].some((name) => pattern.test(baseName(name)));

  setPassword('ssl.key.password');
  if (type === 'JKS') for (const store of ['keystore', 'truststore']) setPassword(`ssl.${store}.password`);
  for (const store of ['keystore', 'truststore']) setDefault(context, `ssl.${store}.type`, type);

  if (!hasOwn(/^ssl\.keystore\.(location|key)$/)) {
    if (type === 'JKS') setFile('ssl.keystore.location', 'kafka.keystore.jks');
    else {
      setFile('ssl.keystore.key', 'kafka.keystore.key');
      setFile('ssl.keystore.certificate.chain', 'kafka.keystore.pem');
    }
  }

  if (!hasOwn(/^ssl\.truststore\.(location|certificates)$/)) {
    const path = textOf(context, 'KAFKA_TLS_TRUSTSTORE_FILE');
    setFile('ssl.truststore.location', `kafka.truststore.${type.toLowerCase()}`, path);
  }
}

function applySasl(context: ImageContext, protocols: ReadonlyMap<string, string>): void {
  setDefault(context, 'sasl.enabled.mechanisms', PASSWORD_MECHANISMS.join(','));
  const hasImageFile = applyJaasFile(context);
  const clients = clientLogins(context);
  const interBroker = listenerWithInterBrokerLogin(context);

  for (const [listener, protocol] of protocols) {
    if (!usesSasl(protocol)) continue;
    const isController = controllerNamesOf(context.settings).includes(listener);
    const role = isController ? 'CONTROLLER' : listener === interBroker ? 'INTER_BROKER' : 'CLIENT';
    applyListenerLogins(context, listener, { role, clients, hasImageFile });
  }
}

/** Returns whether the image's JAAS file exists. If so, it is used instead of the variables for users and passwords. */
function applyJaasFile(context: ImageContext): boolean {
  const imageFile = findFile(context, JAAS_FILE);
  if (imageFile === undefined) return false;

  setDefault(context, JAAS_FILE_SETTING, imageFile);
  // The image copies the mounted files into its own configuration folder, so KAFKA_OPTS often names the copy.
  if (settingOf(context, JAAS_FILE_SETTING) === `${CONFIG_DIRECTORY}/${JAAS_FILE}`) {
    context.settings.set(JAAS_FILE_SETTING, imageFile);
  }
  return true;
}

function listenerWithInterBrokerLogin(context: ImageContext): string | undefined {
  // The image requires an inter-broker login only if the user has explicitly named an inter-broker listener.
  const hasLogin = context.given.has('inter.broker.listener.name') || nodeLogin(context, 'INTER_BROKER') !== undefined;
  if (!hasLogin) return undefined;

  const name = settingOf(context, 'inter.broker.listener.name') ?? settingOf(context, 'security.inter.broker.protocol');
  return name?.toUpperCase();
}

interface ListenerLogins {
  readonly role: 'CONTROLLER' | 'INTER_BROKER' | 'CLIENT';
  readonly clients: readonly Login[];
  readonly hasImageFile: boolean;
}

function applyListenerLogins(
  context: ImageContext,
  listener: string,
  { role, clients, hasImageFile }: ListenerLogins,
): void {
  const { settings, findings } = context;
  const isController = role === 'CONTROLLER';
  const mechanismsName = `listener.name.${listener.toLowerCase()}.sasl.enabled.mechanisms`;
  if (isController) setDefault(context, mechanismsName, settingOf(context, 'sasl.mechanism.controller.protocol'));

  const own = role === 'CLIENT' ? undefined : nodeLogin(context, role);
  const isMissing = role === 'CLIENT' ? clients.length === 0 : own === undefined;
  if (hasImageFile || (isMissing && settings.has(JAAS_FILE_SETTING))) return;

  const users = [...(isController ? [] : clients), ...(own === undefined ? [] : [own])];
  const variable = role === 'CLIENT' ? 'KAFKA_CLIENT_PASSWORDS' : `KAFKA_${role}_PASSWORD`;
  const mechanisms = settingOf(context, mechanismsName) ?? settingOf(context, 'sasl.enabled.mechanisms') ?? '';
  for (const mechanism of elementsOf(mechanisms)) {
    const name = loginModuleSetting(listener, mechanism);
    if (!PASSWORD_MECHANISMS.includes(mechanism) || settings.has(name)) continue;
    // A missing password is an error here, whereas older images fall back to a publicly known default password.
    if (isMissing) findings.problem(`Listener ${listener} uses SASL, but ${variable} is not set.`, []);
    settings.set(name, loginModuleText(mechanism, { own, users }));
  }
}

function nodeLogin(context: ImageContext, role: 'CONTROLLER' | 'INTER_BROKER'): Login | undefined {
  const username = textOf(context, `KAFKA_${role}_USER`) ?? (role === 'CONTROLLER' ? 'controller_user' : 'user');
  const password = textOf(context, `KAFKA_${role}_PASSWORD`);
  return password === undefined ? undefined : { username, password };
}

function clientLogins(context: ImageContext): Login[] {
  const listOf = (what: string): string[] =>
    textOf(context, `KAFKA_BROKER_${what}`, `KAFKA_CLIENT_${what}S`, `KAFKA_CLIENT_${what}`)?.match(/[^,;\s]+/g) ?? [];
  const [given, passwords] = [listOf('USER'), listOf('PASSWORD')];
  const usernames = given.length === 0 && passwords.length === 1 ? ['user'] : given;
  if (usernames.length === passwords.length) {
    return usernames.map((username, index) => ({ username, password: passwords[index]! }));
  }
  context.findings.problem(
    `KAFKA_CLIENT_USERS has ${usernames.length} entries, but KAFKA_CLIENT_PASSWORDS has ${passwords.length}. ` +
      'Give each user one password. Commas, semicolons and spaces separate the entries.',
    [],
  );
  return [];
}
