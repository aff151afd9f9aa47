/** Finds the login of Kafka's commands in the JAAS file that KAFKA_OPTS names. */
import { ConfigError } from '../../../config/config-key.ts';
import { jaasPathIn } from '../../../config/containers/image-security.ts';
import { readFailure } from '../../../config/sources/read-failure.ts';
import { readSettingFile } from '../../../node/security/setting-files.ts';
import { assertNoPlaceholder, assertSupported, type LoginModule, parseJaasFile } from '../../../security/sasl/jaas.ts';

export interface ClientModule extends LoginModule {
  readonly jaasPath?: string;
}

/** Returns undefined if no file is named. Throws ConfigError. */
export function jaasFileLogin(environment: NodeJS.ProcessEnv): ClientModule | undefined {
  const path = jaasPathIn(environment);
  if (path === undefined) return undefined;
  const modules = parseJaasFile(readFile(path), path).sections.get('KafkaClient') ?? [];
  if (modules.length === 0) {
    throw new ConfigError(
      `The JAAS file ${path}, which KAFKA_OPTS names, has no login in a KafkaClient section. Add one, or set sasl.jaas.config.`,
    );
  }
  const withUser = modules.filter(({ options }) => options.has('username'));
  const module = withUser[0] ?? modules[0]!;
  const differsIn = (name: string) => withUser.some(({ options }) => options.get(name) !== module.options.get(name));
  // Java pools the credentials of a section, and chooses neither by order nor by mechanism.
  if (['username', 'password'].some(differsIn)) {
    throw new ConfigError(`${module.source} has several different logins. Keep one, or set sasl.jaas.config.`);
  }
  assertSupported(module);
  assertNoPlaceholder(module);
  return { ...module, jaasPath: path };
}

function readFile(path: string): Buffer {
  try {
    return readSettingFile(path);
  } catch (error) {
    throw new ConfigError(
      `Cannot read the JAAS file ${path}. ${readFailure(error, 'This user')} Correct its path in KAFKA_OPTS, or set sasl.jaas.config.`,
    );
  }
}
