/** Reads settings with DescribeConfigs, which authorizes the caller and conceals sensitive values. */

import { findKey } from '../../../config/config-key.ts';
import { configSource } from '../../../config/config-resource.ts';
import { baseName } from '../../../config/definitions/setting-names.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  type DescribeConfigsResponse,
  describeConfigsRequest,
  describeConfigsResponse,
} from '../../../wire/schema/describe-configs.ts';
import type { ConfigEntry, ConfigSource } from '../../public/configs.ts';
import type { ClientSession } from '../client-session.ts';
import { olderReleaseError } from '../missing-apis.ts';
import { assertSuccess } from '../request-errors.ts';
import { type ConfigTarget, definitionOf, sendAbout, type TargetKind } from './config-target.ts';

type Described = DescribeConfigsResponse['results'][number]['configs'][number];

const SOURCES: Readonly<Record<number, ConfigSource>> = {
  [configSource.DYNAMIC_BROKER]: 'broker',
  [configSource.DYNAMIC_DEFAULT_BROKER]: 'cluster',
  [configSource.STATIC_BROKER]: 'startup',
};

/** The index is the type's ID in the protocol. */
const TYPES = [null, 'BOOLEAN', 'STRING', 'INT', 'SHORT', 'LONG', 'DOUBLE', 'LIST', 'CLASS', 'PASSWORD'];

/** DescribeConfigs reports these as writable, as Kafka does, but Ottla refuses to change them at run time. */
const FIXED_AT_STARTUP = ['listeners', 'listener.security.protocol.map'];

export async function describeConfigs<Kind extends TargetKind>(
  session: ClientSession,
  target: ConfigTarget<Kind>,
): Promise<ConfigEntry<ConfigSource | Kind>[]> {
  const { results } = await sendAbout(
    session.client,
    target.nodeId,
    { request: describeConfigsRequest, response: describeConfigsResponse },
    { body: { resources: [{ ...target.resource, configurationKeys: null }], includeSynonyms: true } },
  );

  const action = `read the settings of ${target.title}`;
  // Before 4.0, a group is an unknown resource type. Later releases return this error only for an empty name.
  const isNamedGroup = target.kind === 'group' && target.resource.resourceName !== '';
  if (isNamedGroup && errorName(results[0]!.errorCode) === 'INVALID_REQUEST') throw olderReleaseError(action, '4.0');
  assertSuccess(action, results[0]!);

  // A topic's synonyms omit a broker setting in another unit, such as log.retention.hours.
  const defaults = target.kind === 'topic' ? session.client.insight?.home?.topicDefaults() : undefined;
  const inherited = ({ name, synonyms, configSource: own }: Described, source: ConfigSource | Kind): string | null => {
    if (target.kind === 'topic' || target.kind === 'group') {
      if (source !== target.kind) return null;
      return (defaults?.find((entry) => entry.name === name) ?? synonyms[1])?.value ?? null;
    }
    if (source !== 'broker' && source !== 'cluster') return null;
    return synonyms.find((synonym) => synonym.name === name && synonym.source !== own)?.value ?? null;
  };

  const kind: TargetKind = target.kind;
  const emulated = session.client.insight?.home?.emulatedSettings(kind === 'cluster' ? 'broker' : kind) ?? {};
  return results[0]!.configs
    .map((described): ConfigEntry<ConfigSource | Kind> => {
      const { name, value, readOnly, isSensitive } = described;
      const definition = findKey(emulated, name) ?? definitionOf(target, name);
      const defaultValue = reportedDefault(target, described) ?? definition?.defaultText ?? null;
      // DescribeConfigs reports a value that comes from a broker setting in another unit as a default.
      const isInheritedSilently = target.kind === 'topic' && definition !== undefined && value !== defaultValue;
      const isOwn = described.configSource === configSource.TOPIC || described.configSource === configSource.GROUP;
      const source = isOwn
        ? target.kind
        : (SOURCES[described.configSource] ?? (isInheritedSilently ? 'startup' : 'default'));
      return {
        name,
        value,
        source,
        defaultValue,
        inheritedValue: isSensitive ? null : inherited(described, source),
        type: TYPES[described.configType] ?? definition?.type ?? null,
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

/** The broker's release may have another default than Ottla's definition. A synonym in another unit does not count. */
function reportedDefault({ kind }: ConfigTarget, { name, synonyms }: Described): string | null | undefined {
  const isSameSetting = (synonym: string): boolean =>
    kind === 'topic' || kind === 'group' ? !/\.(hours|minutes)$/.test(synonym) : synonym === name;
  return synonyms.find((synonym) => synonym.source === configSource.DEFAULT && isSameSetting(synonym.name))?.value;
}
