/**
 * Merges the configuration sources into one map of settings, and chooses the profile that supplies the defaults.
 *
 * - `kafka` uses Kafka's defaults. It applies if there is a file or a `KAFKA_…` setting, and `process.roles` is set.
 * - `developer` applies otherwise. Its defaults, `developerSettings`, make the node a single-node cluster.
 *
 * Precedence: overrides > flags > environment > file > profile > defaults.
 */

import { checkDirectories, type IsFormatted } from '../checks/directory-settings.ts';
import { addConfluentLocalDefaults } from '../containers/confluent-local.ts';
import type { ImageContext } from '../containers/image-context.ts';
import { applyImageSecurity, checkPlaintextAllowed } from '../containers/image-security.ts';
import { readImageVariables, type StartTopic } from '../containers/image-variables.ts';
import { correctListenerSpelling } from '../containers/listener-spelling.ts';
import { applyRegistryVariables, type RegistryVariables } from '../containers/registry-variables.ts';
import { isKnown } from '../definitions/setting-names.ts';
import type { EmulatedSettings } from '../emulated-settings.ts';
import { type ConfigProviders, resolveGiven } from '../providers/config-providers.ts';
import type { ProvidedValues } from '../providers/provided-values.ts';
import type { ProviderAccess } from '../providers/provider.ts';
import { REGISTRY_PORT } from '../registry-settings.ts';
import { bitnamiSettings, developerSettings, type Profile, withDefaults } from './developer-profile.ts';
import { type Environment, givenInEnvironment, isBitnami, warnOfOverriddenVariables } from './environment.ts';
import { ConfigFindings, type GivenSetting, type GivenSettings } from './given-settings.ts';
import {
  dropEmptyListeners,
  dropObsolete,
  dropZooKeeper,
  fitToOneBroker,
  translateAddresses,
} from './legacy-settings.ts';
import { applyListenerFlags, type ListenerFlags } from './listener-flags.ts';
import { type FoundSources, type Origins, originsOf, type PathOutside, withOrigins } from './origins.ts';
import {
  checkEncoding,
  givenInFile,
  type PropertiesFile,
  refuseUnrelatedFile,
  refuseVariablesInFile,
} from './properties-file.ts';
import { applySecurityFlags, type SecurityFlags, securedName } from './security-flags.ts';
import { applyShortcuts } from './shortcut-defaults.ts';

export interface Membership {
  /** These settings are applied last. Null removes a default. */
  readonly settings: ReadonlyMap<string, string | null>;
  /** The number of brokers that the cluster is known to have, including those that are down or still joining. */
  brokerCount(): number;
}

export interface NodeConfigSources {
  /** A properties file or its text, or null if none was given. */
  readonly file?: PropertiesFile | string | null;
  readonly environment?: Environment;
  /** The value of OTTLA_SHORTCUTS, which also applies to a broker that reads no other variable. */
  readonly shortcutsVariable?: string | undefined;
  /** The settings that correspond to dedicated command-line flags, such as `--data-dir`. */
  readonly flags?: ReadonlyMap<string, string>;
  readonly listenerFlags?: ListenerFlags;
  readonly securityFlags?: SecurityFlags | undefined;
  /** `--override name=value`, and the settings of the embedded API. */
  readonly overrides?: ReadonlyMap<string, string>;
  /**
   * The number of brokers, if the node is a member of a local cluster. Such a node uses the developer profile even
   * though its flags set `process.roles`.
   */
  readonly clusterSize?: number;
  /** Makes a broker with a ZooKeeper configuration a member of a KRaft cluster. */
  readonly membership?: Membership;
  /** Whether the node belongs to `ottla start` without `--managed`, and so not to a test. */
  readonly isStandalone?: boolean;
  /** Whether a front end chose the listeners' host, because the user gave neither a host nor listeners. */
  readonly hasDefaultHost?: boolean | undefined;
  /** Omit this to skip the directory checks, as for an ephemeral broker. */
  readonly isFormatted?: IsFormatted | undefined;
  /**
   * Reads the files and environment variables that `config.providers` and the container images' security variables
   * refer to. If it is omitted, every file and variable appears to be missing.
   */
  readonly providerAccess?: ProviderAccess;
  /** What the start only found. Omit this if the user named every source. */
  readonly found?: FoundSources | undefined;
  readonly pathOutside?: PathOutside;
  /** Is called if the flag for `log.dirs` could be parsed as a list or a reference, which it is by default. */
  readonly isDataDirOnePath?: (given: GivenSettings, findings: ConfigFindings) => boolean;
  /** Looks up the value of `ottla.emulate.release`, and returns null if it names no release. */
  readonly settingsOfRelease?: (text: string) => EmulatedSettings | null;
}

export interface ComposedSettings {
  readonly given: GivenSettings;
  /** The given settings on top of the profile's defaults. They have not been validated yet. */
  readonly settings: Map<string, string>;
  /** The value of `log.dirs`, if it must not be parsed as a list. */
  readonly dataPath: string | null;
  readonly profile: Profile;
  readonly emulated: EmulatedSettings | null;
  readonly clusterSize: number;
  readonly membership: Membership | null;
  /** The settings as they were given, if they are those of a broker in ZooKeeper mode. */
  readonly zooKeeperSettings: ReadonlyMap<string, GivenSetting> | null;
  readonly clientListenerName: string | null;
  /** Whether `--host` was given. */
  readonly hasHostFlag: boolean;
  readonly hasDefaultHost: boolean;
  readonly clusterId: string | undefined;
  readonly topics: readonly StartTopic[];
  readonly registryVariables: RegistryVariables;
  readonly findings: ConfigFindings;
  readonly providers: ConfigProviders;
  readonly provided: ProvidedValues;
  readonly origins: Origins | null;
}

/** What the steps after the choice of the profile share. They modify `given` and `findings` in place. */
interface Composition {
  readonly sources: NodeConfigSources;
  readonly variables: GivenSettings;
  readonly given: GivenSettings;
  readonly isKraft: boolean;
  readonly findings: ConfigFindings;
}

export function composeSettings(sources: NodeConfigSources): ComposedSettings {
  const { file = null, environment = {}, clusterSize = 1, membership = null } = sources;
  const variables = givenInEnvironment(environment);
  const given = mergeSources(sources, variables);
  refuseUnrelatedFile(given);

  const findings = new ConfigFindings(given);
  warnOfOverriddenVariables(environment, variables, findings);
  if ([...variables.keys()].some((name) => name.startsWith('listener.name.'))) correctListenerSpelling(given, findings);

  const dataDir = given.get('log.dirs');
  if (dataDir?.source === 'flag' && /,|\$\{/.test(dataDir.text) && sources.isDataDirOnePath?.(given, findings))
    given.set('log.dirs', { ...dataDir, isPath: true });
  const { found, pathOutside = () => null } = sources;
  const written = found === undefined ? [] : withOrigins(given, found);
  const resolved = resolveGiven(given, sources.providerAccess, findings);

  dropEmptyZooKeeperSettings(given);
  const profile = chooseProfile(sources, variables, given);
  const composition = { sources, variables, given, isKraft: profile === 'kafka', findings };

  const image = readImageVariables(environment, findings);
  const { zooKeeperSettings, topics, emulated } = translateGiven(composition, image.topics);
  checkStorage(composition);

  const defaults = profileDefaults(composition);
  if (image.logLevel !== null) defaults.set('ottla.log.level', image.logLevel);
  const settings = withDefaults(defaults, new Map([...given].map(([name, { text }]) => [name, text])));

  const access = sources.providerAccess;
  const context = { given, settings, profile, findings, environment, access, isBitnami: isBitnami(variables) };
  const chosen = applyListenersAndSecurity(context, sources);
  if (membership !== null) applyMembership(settings, membership);

  const registryVariables = applyRegistryVariables(context);
  // Each member of a local cluster gets its own registry port, which is derived from the one that the user gave.
  const ownPort = sources.clusterSize === undefined ? undefined : sources.flags?.get(REGISTRY_PORT);
  if (ownPort !== undefined) settings.set(REGISTRY_PORT, ownPort);

  // A member of a local cluster serves clients on its first listener, which is what null selects.
  const clientListenerName = sources.clusterSize === undefined ? chosen : null;
  const hasHostFlag = (sources.listenerFlags?.host ?? null) !== null;
  const { clusterId } = image;
  return {
    origins:
      found === undefined
        ? null
        : originsOf({ found, settings: written, environment, pathOutside, hasPropertiesFile: file !== null }, settings),
    given,
    settings,
    dataPath: given.get('log.dirs')?.isPath ? dataDir!.text.trim() : null,
    profile,
    emulated,
    clusterSize,
    membership,
    zooKeeperSettings,
    clientListenerName,
    hasHostFlag,
    hasDefaultHost: sources.hasDefaultHost ?? false,
    clusterId,
    topics,
    registryVariables,
    findings,
    ...resolved,
  };
}

function mergeSources({ file = null, flags, overrides }: NodeConfigSources, variables: GivenSettings): GivenSettings {
  const given: GivenSettings = new Map([...(file === null ? [] : givenInFile(file)), ...variables]);
  for (const [name, text] of flags ?? []) given.set(name, { text, source: 'flag', typed: name, place: null });
  for (const [name, text] of overrides ?? []) given.set(name, { text, source: 'override', typed: name, place: null });
  return given;
}

/** A configuration for ZooKeeper mode may have an empty process.roles, or empty entries in its lists of listeners. */
function dropEmptyZooKeeperSettings(given: GivenSettings): void {
  if (!given.has('zookeeper.connect')) return;
  if (given.get('process.roles')?.text.trim() === '') given.delete('process.roles');
  dropEmptyListeners(given);
}

function chooseProfile(
  { file = null, clusterSize }: NodeConfigSources,
  variables: GivenSettings,
  given: GivenSettings,
): Profile {
  // Only variables that name a broker setting affect the choice of profile. Variables such as KAFKA_HOME or
  // KAFKA_BOOTSTRAP_SERVERS are meant for other programs.
  const isDeployment = file !== null || [...variables.keys()].some(isKnown);
  return isDeployment && given.has('process.roles') && clusterSize === undefined ? 'kafka' : 'developer';
}

/** Adapts settings that were written for a container image, for ZooKeeper mode or for an older release. */
function translateGiven(
  { sources, variables, given, isKraft, findings }: Composition,
  imageTopics: readonly StartTopic[],
): Pick<ComposedSettings, 'zooKeeperSettings' | 'topics' | 'emulated'> {
  if (variables.size > 0) addConfluentLocalDefaults(given, { isKraft, findings });
  if (!isKraft) {
    refuseVariablesInFile(given, findings);
    translateAddresses(given, findings);
  }

  const { clusterSize = 1, membership = null } = sources;
  const zooKeeperSettings = !isKraft && given.has('zookeeper.connect') ? new Map(given) : null;
  const isAlone = !isKraft && clusterSize === 1 && membership === null;
  let topics = imageTopics;
  if (dropZooKeeper(given, isAlone, findings) && isAlone) topics = fitToOneBroker(given, topics, findings);

  const release = given.get('ottla.emulate.release')?.text;
  const emulated = release === undefined ? null : (sources.settingsOfRelease?.(release) ?? null);
  dropObsolete(given, findings, emulated);
  return { zooKeeperSettings, topics, emulated };
}

function checkStorage({ sources, given, findings }: Composition): void {
  const { file = null, isFormatted } = sources;
  if (isFormatted === undefined) return;

  checkDirectories(given, isFormatted, findings);
  if (file !== null && typeof file !== 'string') checkEncoding(file, given, findings);
}

function profileDefaults({ sources, variables, given, isKraft, findings }: Composition): Map<string, string> {
  let defaults = new Map<string, string>();
  if (!isKraft) defaults = developerSettings(sources.clusterSize ?? 1);
  else if (isBitnami(variables)) defaults = bitnamiSettings(given);

  if (!isKraft && sources.isStandalone) {
    defaults.set('ottla.fast.rejoin.enable', 'true');
    defaults.set('ottla.explain.log.enable', 'true');
  }
  applyShortcuts(defaults, given, findings, sources.shortcutsVariable);
  return defaults;
}

/** Returns the name of the listener that clients on this machine should connect to, or null if there is none. */
function applyListenersAndSecurity(
  context: ImageContext,
  { listenerFlags, securityFlags }: NodeConfigSources,
): string | null {
  let chosen = applyListenerFlags(context, listenerFlags ?? {});

  applyImageSecurity(context);
  if (securityFlags !== undefined) {
    applySecurityFlags(context, securityFlags);
    chosen &&= securedName(chosen, securityFlags);
  }
  checkPlaintextAllowed(context);
  return chosen;
}

function applyMembership(settings: Map<string, string>, membership: Membership): void {
  for (const [name, text] of membership.settings) {
    if (text === null) settings.delete(name);
    else settings.set(name, text);
  }
}
