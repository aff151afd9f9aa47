/** Explains a setting that the emulated release lacks, but that another release has. */
import { groupName, plain, text, topicName } from '../../../base/event-text.ts';
import { configResourceType } from '../../../config/config-resource.ts';
import type { EmulatedKind, MissingSetting } from '../../../config/emulated-settings.ts';
import { releaseTable } from '../tables/release-table.ts';
import { allReleases, isBefore, type Release } from '../tables/releases.ts';

export function missingSetting(release: Release, kind: EmulatedKind, name: string): MissingSetting | null {
  const has = (other: Release): boolean => releaseTable(other)[`${kind}Settings`].has(name);
  if (has(release)) return null;
  const releases = allReleases();
  if (!releases.some(has)) return null;
  const introducedIn = releases.find((other) => isBefore(release, other) && has(other));
  const removedIn = introducedIn === undefined ? releases[releases.findLastIndex(has) + 1] : undefined;
  const change = introducedIn === undefined ? `Kafka ${removedIn} removed` : `Kafka ${introducedIn} introduced`;
  // Karafka's NewTopicsConfigs matches these words.
  const start = kind === 'topic' ? 'Unknown topic config name: ' : '';
  return {
    message: `${start}${change} the ${kind} config ${name}, and this broker emulates Kafka ${release}. Leave it out, or emulate another release.`,
    event(resourceName) {
      const resource =
        kind === 'broker'
          ? text`a broker`
          : text`${kind} ${kind === 'topic' ? topicName(resourceName) : groupName(resourceName)}`;
      return {
        kind: 'feature-unavailable',
        message: 'a client used a setting that the emulated release lacks',
        explanation: text`A client asked for ${plain(name)} on ${resource}, but ${plain(change)} that setting, and this broker emulates Kafka ${release}.`,
        fields: {
          ...(kind === 'broker' ? {} : { [kind]: resourceName }),
          setting: name,
          release,
          introducedIn,
          removedIn,
        },
        repeatKey: `${kind} ${name} ${resourceName}`,
      };
    },
  };
}

export function missingResourceType(release: Release, resourceType: number): MissingSetting | null {
  const isGroup = resourceType === configResourceType.GROUP;
  if (!isGroup && resourceType !== configResourceType.CLIENT_METRICS) return null;
  const [type, introducedIn] = isGroup ? (['GROUP', '4.0'] as const) : (['CLIENT_METRICS', '3.7'] as const);
  if (!isBefore(release, introducedIn)) return null;
  const explanation = text`Kafka ${introducedIn} introduced configs of the resource type ${type}, and this broker emulates Kafka ${release}.`;
  return {
    message: explanation.toString(),
    event: () => ({
      kind: 'feature-unavailable',
      message: 'a client used a type of config resource that the emulated release lacks',
      explanation,
      fields: { feature: `${type} configs`, release, introducedIn },
      repeatKey: type,
    }),
  };
}
