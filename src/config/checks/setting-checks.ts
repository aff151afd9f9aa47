/** Checks settings one by one, so that one bad value does not hide the next. */

import { ConfigError, type ConfigTable, findKey } from '../config-key.ts';
import { elementsOf, parseConfig } from '../config-value.ts';
import { brokerConfigs } from '../definitions/broker-configs.ts';
import { assertKnownClass, classValuedNames } from '../definitions/known-classes.ts';
import { ottlaConfigs } from '../definitions/ottla-configs.ts';
import { parseBootstrapServers, parseVoters, splitListener } from '../listeners.ts';
import type { ComposedSettings } from '../sources/compose-settings.ts';
import { spelledLike } from '../sources/given-settings.ts';

const PROTOCOL_STRING_BYTES_MAX = 32_767;

/**
 * Reports missing required settings, and fills in likely values so that validation can continue. Returns true if any
 * required setting was missing.
 */
export function completeRequired({ given, settings, findings }: ComposedSettings): boolean {
  const isController = settings.get('process.roles')?.includes('controller') === true;
  const firstVoter = /^\s*(\d+)@/.exec(settings.get('controller.quorum.voters') ?? '')?.[1];
  const missing = new Map<string, string>();
  if (!settings.has('node.id') && !settings.has('broker.id'))
    missing.set('node.id', isController ? (firstVoter ?? '1') : '100');
  if (!settings.has('controller.listener.names')) missing.set('controller.listener.names', 'CONTROLLER');
  for (const [name, likely] of missing) {
    const line = `${spelledLike(given.get('process.roles'), name)}=${likely}`;
    findings.problem(`${name} is required. Add a setting such as ${line}.`, []);
    settings.set(name, likely);
  }
  return missing.size > 0;
}

/** Removes the settings whose values are invalid, and returns their names. */
export function removeInvalid({ settings, findings, emulated, given }: ComposedSettings): string[] {
  const table = emulated?.nodeTable ?? brokerConfigs;
  const invalid = [...settings].filter(
    ([name, text]) => !given.get(name)?.isPath && !findings.attempt(() => checkValue(table, name, text), [name]),
  );
  for (const [name] of invalid) settings.delete(name);
  return invalid.map(([name]) => name);
}

function checkValue(table: ConfigTable, name: string, text: string): void {
  const configKey = findKey(table, name) ?? findKey(ottlaConfigs, name);
  if (configKey === undefined) return;
  if (name === 'broker.rack' && Buffer.byteLength(text.trim()) > PROTOCOL_STRING_BYTES_MAX) {
    throw new ConfigError(`${name} is longer than the protocol's limit of ${PROTOCOL_STRING_BYTES_MAX} bytes.`);
  }
  const advice = syntaxAdvice(text);
  try {
    parseConfig(name, configKey, text);
    // The value becomes node.id, whose check would name a setting that the user did not give.
    if (name === 'broker.id' && Number(text) < -1) parseConfig(name, brokerConfigs['node.id'], text);
    checkElements(name, text);
    // Shell or YAML syntax in a listener setting is rejected here, so that the error includes the advice. The later
    // check of all listener settings together would fail too, but with a message that does not mention the syntax.
    if (advice !== null && /^[a-z.]*listener(s|\.names?|\.security\.protocol\.map)$/.test(name)) {
      throw new ConfigError(`${name} is ${text}`);
    }
  } catch (error) {
    if (!(error instanceof ConfigError) || advice === null) throw error;
    throw new ConfigError(`${error.message.replace(/\.$/, '')}. ${advice}`);
  }
}

/** Returns advice if the value contains shell or YAML syntax, which Kafka treats as part of the value. */
export function syntaxAdvice(text: string): string | null {
  if (/\s#/.test(text)) return 'A comment cannot follow a value; put it on a line of its own.';
  return /^["'“‘].*["'”’]$/.test(text.trim()) ? 'Quotes are part of the value; remove them.' : null;
}

function checkElements(name: string, text: string): void {
  const elements = elementsOf(text);
  if (classValuedNames.includes(name)) for (const className of elements) assertKnownClass(name, className);
  if (name === 'controller.quorum.voters') parseVoters(elements);
  if (name === 'controller.quorum.bootstrap.servers') parseBootstrapServers(elements);
  if (name === 'listeners' || name === 'advertised.listeners') for (const entry of elements) checkListener(name, entry);
}

/** Rejects the mistakes for which there is more specific advice than the generic error of `parseListeners`. */
function checkListener(name: string, entry: string): void {
  const withProtocol = entry.includes('://') ? null : splitListener(`PLAINTEXT://${entry}`);
  if (withProtocol !== null && !/^(PLAINTEXT|SSL|SASL_\w+|CONTROLLER):?$/i.test(withProtocol.host)) {
    throw new ConfigError(`${name} has ${entry}, where PLAINTEXT:// is missing. Write PLAINTEXT://${entry}.`);
  }
  if (/_\{\w+_COMMAND\}|\$\{/.test(entry)) {
    throw new ConfigError(`${name} has ${entry}, but Ottla expands no placeholders. Write the value itself.`);
  }
}
