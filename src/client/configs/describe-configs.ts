/** Reads settings with DescribeConfigs, which authorizes the caller and conceals sensitive values. */
import { configSource } from '../../config/config-resource.ts';
import { baseName } from '../../config/definitions/setting-names.ts';
import type { ConfigEntry, ConfigSource } from '../../public/configs.ts';
import {
  type DescribeConfigsResponse,
  describeConfigsRequest,
  describeConfigsResponse,
} from '../../wire/schema/describe-configs.ts';
import type { ClientSession } from '../client-session.ts';
import { assertSuccess } from '../request-errors.ts';
import { type ConfigTarget, definitionOf, isTopic, sendAbout } from './config-target.ts';

type Described = DescribeConfigsResponse['results'][number]['configs'][number];

const SOURCES: Readonly<Record<number, ConfigSource>> = {
  [configSource.TOPIC]: 'topic',
  [configSource.DYNAMIC_BROKER]: 'broker',
  [configSource.DYNAMIC_DEFAULT_BROKER]: 'cluster',
  [configSource.STATIC_BROKER]: 'startup',
};

/** DescribeConfigs reports these as writable, as Kafka does, but Ottla refuses to change them at run time. */
const FIXED_AT_STARTUP = ['listeners', 'listener.security.protocol.map'];

/**
 * `topicDefaults` are the settings of a topic without overrides. The response cannot supply them, because a topic's
 * synonyms omit a broker setting in another unit, such as log.retention.hours.
 */
export async function describeConfigs(
  session: ClientSession,
  target: ConfigTarget,
  topicDefaults: readonly Pick<ConfigEntry, 'name' | 'value'>[] = [],
): Promise<ConfigEntry[]> {
  const { results } = await sendAbout(
    session.client,
    target.nodeId,
    { request: describeConfigsRequest, response: describeConfigsResponse },
    { body: { resources: [{ ...target.resource, configurationKeys: null }], includeSynonyms: true } },
  );
  assertSuccess(`read the settings of ${target.title}`, results[0]!);
  const inherited = ({ name, synonyms, configSource: own }: Described, source: ConfigSource): string | null => {
    if (source === 'topic') return topicDefaults.find((entry) => entry.name === name)?.value ?? null;
    if (isTopic(target) || (source !== 'broker' && source !== 'cluster')) return null;
    return synonyms.find((synonym) => synonym.name === name && synonym.source !== own)?.value ?? null;
  };
  return results[0]!.configs
    .map((described): ConfigEntry => {
      const { name, value, readOnly, isSensitive } = described;
      const definition = definitionOf(target, name);
      const defaultValue = definition?.defaultText ?? null;
      // DescribeConfigs reports a value that comes from a broker setting in another unit as a default.
      const isInheritedSilently = isTopic(target) && value !== defaultValue;
      const source = SOURCES[described.configSource] ?? (isInheritedSilently ? 'startup' : 'default');
      return {
        name,
        value,
        source,
        defaultValue,
        inheritedValue: isSensitive ? null : inherited(described, source),
        type: definition?.type ?? null,
        validValues: definition?.valid ?? null,
        readOnly: readOnly || FIXED_AT_STARTUP.includes(name),
        perBroker: definition?.updateMode === 'per-broker' || baseName(name) !== name,
        sensitive: isSensitive,
        ignored: definition?.acts === false,
        documentation: definition?.documentation ?? null,
      };
    })
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}
