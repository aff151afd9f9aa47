/**
 * Translates the TLS and SASL variables of container images into settings. This file handles the apache/kafka and
 * Confluent images, whose variables name files in a secrets folder. Bitnami's are handled in bitnami-security.ts.
 *
 * If a TLS or SASL variable is set but no listener uses that protocol, the images ignore the variable. Ottla refuses to
 * start instead, because the user would otherwise believe that the broker is secured when it is not.
 */

import { listenerProtocols, usesSasl, usesTls } from '../listener-protocols.ts';
import { applyBitnamiSecurity, BITNAMI_SASL_VARIABLES, BITNAMI_TLS_VARIABLES } from './bitnami-security.ts';
import { type ImageContext, JAAS_FILE_SETTING, readSecret, setFromVariable } from './image-context.ts';

const SECRETS_DIRECTORY = '/etc/kafka/secrets';
/** This variable overrides the images' secrets folder, which does not exist outside a container. */
const SECRETS_DIRECTORY_VARIABLE = 'OTTLA_SECRETS_DIR';
const JAAS_OPTION = /-Djava\.security\.auth\.login\.config==?/;
const KERBEROS_OPTIONS = [
  ['ottla.sasl.kerberos.config.file', /-Djava\.security\.krb5\.conf=/],
  ['ottla.sasl.kerberos.realm', /-Djava\.security\.krb5\.realm=/],
] as const;
const STORE_VARIABLES = /^KAFKA_SSL_(KEY|KEYSTORE|TRUSTSTORE)_(FILENAME|CREDENTIALS)$/;

const SECRET_FILES = [
  ['KAFKA_SSL_KEYSTORE_FILENAME', 'ssl.keystore.location'],
  ['KAFKA_SSL_KEYSTORE_CREDENTIALS', 'ssl.keystore.password'],
  ['KAFKA_SSL_KEY_CREDENTIALS', 'ssl.key.password'],
  ['KAFKA_SSL_TRUSTSTORE_FILENAME', 'ssl.truststore.location'],
  ['KAFKA_SSL_TRUSTSTORE_CREDENTIALS', 'ssl.truststore.password'],
] as const;

const FEATURES = [
  { name: 'TLS', patterns: [STORE_VARIABLES, BITNAMI_TLS_VARIABLES], isUsedBy: usesTls, protocols: 'SSL or SASL_SSL' },
  { name: 'SASL', patterns: [BITNAMI_SASL_VARIABLES], isUsedBy: usesSasl, protocols: 'SASL_PLAINTEXT or SASL_SSL' },
];

export function isSecurityVariable(variable: string): boolean {
  return FEATURES.some(({ patterns }) => patterns.some((pattern) => pattern.test(variable)));
}

export function applyImageSecurity(context: ImageContext): void {
  const { environment, settings, findings } = context;
  const protocols = [...listenerProtocols(settings).values()];
  const names = Object.keys(environment).filter((variable) => variable.startsWith('KAFKA_'));
  for (const { name, patterns, isUsedBy, protocols: needed } of FEATURES) {
    const variables = names.filter(
      (variable) =>
        patterns.some((pattern) => pattern.test(variable)) && !/^(none)?$/.test(environment[variable] ?? ''),
    );
    if (variables.length === 0 || protocols.some(isUsedBy)) continue;
    const reason = `${name} is requested by ${variables.join(', ')}, but no listener uses it`;
    // A controller-only node gets only a warning. It often shares its environment with the brokers, and the variables
    // are then meant for the brokers' client listeners.
    if (settings.get('process.roles')?.trim() === 'controller') findings.warn(reason);
    else
      findings.problem(`${reason}. Give a listener the protocol ${needed}, or remove that from the environment.`, []);
  }
  if (protocols.some(usesTls)) applySecretFiles(context);
  applyJaasOption(context, protocols.some(usesSasl));
  if (protocols.some(usesSasl)) applyKerberosOptions(context);
  applyBitnamiSecurity(context);
}

/** A value in quotes may have spaces. Compose files also leave quotes around the whole variable, which are dropped. */
function optionValue(environment: ImageContext['environment'], option: RegExp): string | undefined {
  const rest = environment['KAFKA_OPTS']?.split(option).slice(1).at(-1) ?? '';
  const quoted = /^(["'])(.*?)\1/.exec(rest)?.[2];
  return (quoted ?? rest.split(/\s/)[0]!.replace(/^["']|["']+$/g, '')) || undefined;
}

function applyKerberosOptions(context: ImageContext): void {
  for (const [name, option] of KERBEROS_OPTIONS) {
    const value = optionValue(context.environment, option);
    if (value !== undefined && !context.given.has(name))
      setFromVariable(context, { name, variable: 'KAFKA_OPTS' }, value);
  }
}

/** Reads the JVM option that names the JAAS file. Java also accepts `==` and a file URL, and the last option wins. */
export function jaasPathIn(environment: ImageContext['environment']): string | undefined {
  return optionValue(environment, JAAS_OPTION)?.replace(/^file:(\/\/)?/, '');
}

function applyJaasOption(context: ImageContext, isUsed: boolean): void {
  const { given, findings } = context;
  const path = jaasPathIn(context.environment);
  if (path === undefined || given.get(JAAS_FILE_SETTING)?.source === 'override') return;
  if (isUsed) setFromVariable(context, { name: JAAS_FILE_SETTING, variable: 'KAFKA_OPTS' }, path);
  // Kafka's client tools read this variable too, so it may not be meant for the broker.
  else findings.warn('KAFKA_OPTS names a JAAS file, which is not used because the configuration has no SASL listener');
}

/**
 * Reports a problem if ALLOW_PLAINTEXT_LISTENER is explicitly turned off and every listener is PLAINTEXT. Bitnami's
 * images before 3.5 refuse to start in that case too.
 */
export function checkPlaintextAllowed({ environment, settings, findings }: ImageContext): void {
  const text = environment['ALLOW_PLAINTEXT_LISTENER'] ?? '';
  if (!/^(no|false|0)$/i.test(text)) return;
  if ([...listenerProtocols(settings).values()].some((protocol) => protocol !== 'PLAINTEXT')) return;
  findings.problem(
    `ALLOW_PLAINTEXT_LISTENER=${text} requires TLS or SASL, but every listener is PLAINTEXT. Secure a listener, or remove the variable.`,
    [],
  );
}

function applySecretFiles(context: ImageContext): void {
  const { environment, given } = context;
  const directory = environment[SECRETS_DIRECTORY_VARIABLE] || SECRETS_DIRECTORY;
  // The images translate these variables only if an advertised listener's name ends in SSL. Without such a listener, a
  // setting that the user gave directly takes precedence over its variable.
  const isTranslated = environment['KAFKA_ADVERTISED_LISTENERS']?.includes('SSL://') === true;
  for (const [variable, name] of SECRET_FILES) {
    const fileName = environment[variable];
    if (!fileName || given.get(name)?.source === 'override' || (given.has(name) && !isTranslated)) continue;
    const path = `${directory}/${fileName}`;
    const content = readSecret(
      context,
      { variable, path },
      `Put it there, or set ${SECRETS_DIRECTORY_VARIABLE} to its folder.`,
    );
    if (content !== null) setFromVariable(context, { name, variable }, name.endsWith('.location') ? path : content);
  }
}
