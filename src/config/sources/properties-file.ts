/** Reads the settings of a properties file, with their line numbers. */
import { isUtf8 } from 'node:buffer';
import { DIRECTORY_SETTINGS } from '../checks/directory-settings.ts';
import { ConfigError } from '../config-key.ts';
import { unknownNames } from '../definitions/setting-names.ts';
import type { ConfigFindings, GivenSettings } from './given-settings.ts';
import { parseProperties, propertyEntries } from './properties.ts';
import { decodeLatin1, decodeProperties } from './properties-encoding.ts';

export interface PropertiesFile {
  /** The path as the user typed it. */
  readonly path: string;
  readonly bytes: Buffer;
}

export const PROPERTIES_BYTES_MAX = 1024 * 1024;

/** Accepts a file, or text that is already decoded. Throws ConfigError. */
export function givenInFile(file: PropertiesFile | string): GivenSettings {
  try {
    const entries = propertyEntries(typeof file === 'string' ? file : decodeProperties(file.bytes));
    return new Map(
      entries.map(({ name, value, line }, index) => {
        const place = typeof file === 'string' ? null : `${file.path} line ${line}`;
        const isSecret = isBase64Line(name, value) || (value === '' && awaitsSecret(entries[index - 1]));
        const typed = isSecret ? (place ?? `line ${line}`) : name;
        return [typed, { text: value, source: 'file', typed, place }];
      }),
    );
  } catch (error) {
    if (!(error instanceof ConfigError) || typeof file === 'string') throw error;
    throw new ConfigError(`cannot read ${file.path}: ${error.message}`);
  }
}

/**
 * Detects a line of Base64 text. If an inline PEM key lacks its line-continuation backslashes, each of its lines is
 * parsed as the name of an unknown setting. Unknown names are logged, so the caller replaces such a name with the
 * line's location to keep the key out of the log.
 */
function isBase64Line(name: string, value: string): boolean {
  return /^[A-Za-z0-9+/]+$/.test(name) && /[^a-z]/.test(name) && /^=?\s*$/.test(value);
}

/** Whether the entry is a secret without its value, which a wrapped line has turned into the next entry's name. */
function awaitsSecret(entry: { readonly name: string; readonly value: string } | undefined): boolean {
  if (entry === undefined || !/(^|=)\s*$/.test(entry.value)) return false;
  return /(password|secret|\.key|jaas\.config)$|^user_/i.test(entry.name);
}

/** Warns if Apache Kafka, which reads the file as ISO-8859-1, would decode a directory setting to a different path. */
export function checkEncoding({ bytes }: PropertiesFile, given: GivenSettings, findings: ConfigFindings): void {
  for (const name of DIRECTORY_SETTINGS) {
    const setting = given.get(name);
    if (setting?.source !== 'file' || !/\P{ASCII}/u.test(setting.text) || !isUtf8(bytes)) continue;
    const pathInKafka = parseProperties(decodeLatin1(bytes)).get(name);
    if (pathInKafka === undefined || pathInKafka === setting.text) continue;
    const escaped = setting.text.replace(
      /[\x80-\uffff]/g,
      (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
    );
    findings.warn(
      `${name} contains non-ASCII characters, which Apache Kafka would decode to a different path because it reads ` +
        `this UTF-8 file as ISO-8859-1; to get the same path in both Ottla and Kafka, write ${name}=${escaped}`,
    );
  }
}

/**
 * Rejects an env file or a Compose file. Both can be parsed as a properties file, but all their settings would be
 * ignored, including the security settings.
 */
export function refuseVariablesInFile(given: GivenSettings, findings: ConfigFindings): void {
  if (given.get('services')?.source === 'file') {
    findings.problem(
      'This is a Compose file. Export the variables of its Kafka service and start Ottla without the file.',
      ['services'],
    );
    return;
  }
  const found = [...given].find(
    ([name, { source, text }]) => source === 'file' && /^((export|-) )?["']?KAFKA_\w+/.test(`${name} ${text}`),
  );
  if (found === undefined) return;
  findings.problem(
    'This is an environment variable, not a setting. Export the variables and start Ottla without the file.',
    [found[0]],
  );
}

/** Each unknown name is compared with every setting to suggest a correction, and is then logged. */
const UNKNOWN_SETTINGS_MAX = 1000;

/** Throws ConfigError if the file has so many unknown names that it cannot be meant as a broker's configuration. */
export function refuseUnrelatedFile(given: GivenSettings): void {
  if (given.size <= UNKNOWN_SETTINGS_MAX) return;
  const unknown = unknownNames(given.keys())
    .map((name) => given.get(name)!)
    .filter(({ source }) => source === 'file');
  const excess = unknown[UNKNOWN_SETTINGS_MAX];
  if (excess === undefined) return;
  throw new ConfigError(
    `${excess.place ?? 'The configuration'}: there are more than ${UNKNOWN_SETTINGS_MAX} unknown settings, which is the ` +
      "limit. Check that this is the broker's properties file.",
  );
}
