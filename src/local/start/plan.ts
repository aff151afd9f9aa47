import { REGISTRY_ENABLE, REGISTRY_PORT } from '../../config/registry-settings.ts';
import type { FoundSources } from '../../config/sources/origins.ts';
import { invalidOption } from '../checked-options.ts';
import { type SecurityOptions, securityOf } from '../local-security.ts';
import { mergeProject, openProject } from '../project/merge-project.ts';
import type { Project } from '../project/project.ts';
import { checkCombination, refuseUnknownSettings } from '../start-options.ts';
import { foundSources } from './found-sources.ts';
import type { FrontEnd } from './front-ends.ts';
import { type GivenOptions, textOf } from './given-options.ts';
import { expanded, flagOf, type OptionName } from './option-table.ts';
import { checkNetPermission, withWayOut } from './refusals.ts';

export interface StartPlan extends GivenOptions {
  readonly frontEnd: FrontEnd;
  readonly file: Project | null;
  /** Undefined if the start has neither a project file nor a data directory. */
  readonly found: FoundSources | undefined;
  readonly notify: PlanHooks['notify'];
  /** `config` over the front end's defaults. These settings win over variables and a properties file. */
  readonly settings: ReadonlyMap<string, string>;
  readonly security: SecurityOptions;
  readonly ephemeral: boolean;
  /** Null for a single broker. Only the brokers of a cluster can be killed and restarted. */
  readonly cluster: { readonly count: number; readonly firstId: number } | null;
  /** Names an option as the user wrote it. */
  nameOf(option: OptionName): string;
}

export interface PlanHooks {
  /** Adds what only the caller knows to the merged options, such as a container's volume. */
  readonly adapt?: (merged: GivenOptions) => GivenOptions;
  /** Prints a line about the project file or the data directory, whatever the log level is. */
  readonly notify?: (line: string) => void;
}

/** Calls `start` with the plan. An error about something in the project file gets its line. */
export async function withPlan<T>(
  given: GivenOptions,
  { adapt = (merged) => merged, notify, ...frontEnd }: FrontEnd & PlanHooks,
  start: (plan: StartPlan) => Promise<T>,
): Promise<T> {
  const file = given.project !== undefined || given.foundProjects?.length ? openProject(given, notify) : null;
  const nameOf = (name: OptionName): string =>
    (frontEnd.syntax === 'flags' && (file === null || name in given) && flagOf(name)) || `'${name}'`;
  let options = given;
  try {
    checkNetPermission();
    const own = expanded(given);
    const merged = file === null ? own : mergeProject(file, own, frontEnd, notify);
    const adapted = adapt(merged);
    options = adapted;
    const found = file === null && adapted.ephemeral ? undefined : foundSources(file, { given: own, merged, adapted });
    return await start(resolved(adapted, { frontEnd, file, found, notify, nameOf }));
  } catch (cause) {
    const error = withWayOut(cause, { ...options, syntax: frontEnd.syntax });
    throw file?.locate(error) ?? error;
  }
}

function resolved(
  options: GivenOptions,
  context: Pick<StartPlan, 'frontEnd' | 'file' | 'found' | 'notify' | 'nameOf'>,
): StartPlan {
  const { frontEnd, nameOf } = context;
  const { ephemeral = false, brokers } = options;
  const settings = textOf({
    ...frontEnd.config,
    ...(!ephemeral && frontEnd.durableConfig?.(options)),
    ...options.config,
  });
  if (frontEnd.syntax === 'options') {
    checkCombination(options);
    refuseUnknownSettings(settings.keys());
  }
  // A registry port also wins over a variable or a properties file that turns the registry off.
  const hasLowerSources = frontEnd.isStandalone || options.propertiesFile !== undefined;
  if (hasLowerSources && settings.get(REGISTRY_PORT) && !settings.has(REGISTRY_ENABLE))
    settings.set(REGISTRY_ENABLE, 'true');
  const isCluster = brokers !== undefined && !(frontEnd.isStandalone && brokers === 1);
  // Tests that were written for Kafka's or Spring's embedded cluster name broker 0.
  const firstId = isCluster && settings.get('node.id') === '0' && settings.delete('node.id') ? 0 : 1;
  const hasListeners = options.propertiesFile !== undefined || settings.has('listeners');
  const needsHost = !hasListeners && !frontEnd.isStandalone && options.host === undefined;
  const plan = {
    ...(needsHost && { host: '127.0.0.1', hasDefaultHost: true }),
    ...(!hasListeners && frontEnd.port !== undefined && { port: frontEnd.port }),
    ...options,
    ...context,
    settings,
    ephemeral,
    security: securityOf(options, nameOf),
    cluster: isCluster ? { count: brokers, firstId } : null,
  };
  const problem = isCluster ? clusterProblem(plan) : null;
  if (problem !== null) throw invalidOption(...problem);
  return plan;
}

function clusterProblem(plan: StartPlan): [message: string, key: string] | null {
  const { frontEnd, nameOf } = plan;
  const brokers = nameOf('brokers');
  if (plan.propertiesFile !== undefined) {
    return [
      `${plan.propertiesFile} describes one broker, but ${brokers} starts several. Use --override for settings that they share, or start each broker with its own file.`,
      'brokers',
    ];
  }
  if (plan.format === false)
    return [`--no-format cannot be used with ${brokers}, which formats the directories of its brokers.`, 'brokers'];
  if (plan.cluster?.firstId === 0 && (!plan.ephemeral || frontEnd.isStandalone)) {
    return [
      `a cluster's IDs can start at 0 (node.id=0) only if it is ephemeral and runs in one process, as in a test or under "ottla run". Other clusters name their folders and processes from 1, so remove node.id.`,
      'config/node.id',
    ];
  }
  const perProcess = (['advertise', 'metricsPort'] as const).find((name) => plan[name] !== undefined);
  if (perProcess === undefined || frontEnd.isStandalone) return null;
  return [
    `${nameOf(perProcess)} needs a process for each broker, but this cluster runs in one. Remove it or ${brokers}, or use "ottla start".`,
    perProcess,
  ];
}
