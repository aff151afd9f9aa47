/** Reads the file of `--command-config`, which is written either for a Java client or for librdkafka. */
import { BrokerSettings } from '../../../config/broker-settings.ts';
import { ConfigError } from '../../../config/config-key.ts';
import { ListenerSettings } from '../../../config/listener-settings.ts';
import { decodeProperties } from '../../../config/sources/properties-encoding.ts';
import { givenInFile, PROPERTIES_BYTES_MAX } from '../../../config/sources/properties-file.ts';
import { readFailure } from '../../../config/sources/read-failure.ts';
import { readLimited } from '../../../io/limited-read.ts';
import { WEAK_CERTIFICATES } from '../../../security/tls/tls-settings.ts';

export type ClientSettings = ReadonlyMap<string, string>;

const JAVA_ONLY = /^(sasl\.jaas\.config|ssl\.truststore\.|ssl\.keystore\.(type|key))/;
const LIBRDKAFKA_ONLY =
  /^(sasl\.(username|password|mechanisms|oauthbearer\.(method|config))|ssl\.(ca|certificate|key)\.(location|pem)|enable\.ssl\.)/;

/** Throws ConfigError. */
export function readClientSettings(path: string): ClientSettings {
  const text = decodeProperties(readFile(path));
  const lines = text.split(/\r\n|\r|\n/).map((line) => line.trim());
  const has = (names: RegExp) => lines.some((line) => names.test(line));
  if (has(LIBRDKAFKA_ONLY) && !has(JAVA_ONLY)) return literalSettings(lines);
  return new Map([...givenInFile(text)].map(([name, setting]) => [name, setting.text.trim()]));
}

function readFile(path: string): Buffer {
  try {
    return readLimited(path, PROPERTIES_BYTES_MAX);
  } catch (error) {
    throw new ConfigError(readFailure(error, 'This user'));
  }
}

/** kcat knows no escapes and no continued lines, so a backslash in a password or a Windows path stands for itself. */
function literalSettings(lines: readonly string[]): ClientSettings {
  const settings = new Map<string, string>();
  for (const [index, line] of lines.entries()) {
    if (line === '' || /^[#!]/.test(line)) continue;
    const [, name, value] = /^([\w.-]+)\s*[=:](.*)$/s.exec(line) ?? [];
    if (name === undefined) {
      throw new ConfigError(`Line ${index + 1} is not name=value. A file for librdkafka has one setting on each line.`);
    }
    settings.set(name, value!.trim());
  }
  return settings;
}

/** A Java client's `ssl.*` and `sasl.*` settings have the same names and defaults as those of a broker's listener. */
export function asListenerSettings(values: ClientSettings): ListenerSettings {
  const security = [...values].filter(([name]) => /^(ssl|sasl)\./.test(name) || name === WEAK_CERTIFICATES);
  const required = Object.entries({ 'process.roles': 'broker', 'node.id': '0', 'controller.listener.names': 'NONE' });
  return new ListenerSettings(new BrokerSettings(new Map([...required, ...security])), '');
}
