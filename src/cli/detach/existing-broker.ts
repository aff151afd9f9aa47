/** Finds the broker that makes a detached start unnecessary, or that it must wait for. It never stops one. */

import { printable } from '../../base/printable.ts';
import { systemClock, systemTimer } from '../../base/system.ts';
import { ConfigError } from '../../config/config-key.ts';
import type { NodeConfig } from '../../config/node-config.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { attempt, livenessOf } from '../../io/process-identity.ts';
import { brokerPorts } from '../../local/cluster-layout.ts';
import type { StartPlan } from '../../local/start/plan.ts';
import { sourcesOf } from '../../local/start/plan-config.ts';
import { type RunningOptions, unmetOptions } from '../../local/start/unmet-options.ts';
import { waitUntilServing } from '../../net/wait-until-serving.ts';
import { loadConfig } from '../../node/settings/load-config.ts';
import { dataSentences, lostData, portHolderText, stopCommandOf, warningsAbout } from '../found-broker.ts';
import { invocation, killCommand, shellWord } from '../invocation.ts';
import {
  type Address,
  BUILD,
  disruptionOn,
  expectsTls,
  type Instance,
  isSelected,
  runningInstances,
  type Selector,
} from '../running-brokers.ts';
import { bootstrapListener, bootstrapProtocol } from '../start-config.ts';
import { type SavedProcess, savedProcesses } from './log-folder.ts';

const WILDCARDS = ['', '*', '0.0.0.0', '::'];
const RESPONSE_TIMEOUT_MS = 10_000;
/** How long a broker that has lost a directory may take to exit, or its cluster to replace that directory. */
const EXIT_TIMEOUT_MS = 15_000;

export interface ServingBroker {
  readonly state: 'serving';
  readonly pid: number;
  /** Sentences about its data, version and brokers. */
  readonly notes: readonly string[];
  /** Null if the process ID may belong to another program by now. */
  readonly stopCommand: string | null;
  /** Null unless this build computed it. */
  readonly optionsDigest: string | null;
  readonly options: RunningOptions;
}

type ExistingBroker = ServingBroker | { readonly state: 'starting' | 'stopping'; readonly pid: number };

export function wantedAddress(plan: StartPlan): Address {
  const fromOptions = { host: plan.host ?? 'localhost', port: plan.port ?? DEFAULT_PORT };
  const config = plan.cluster ? null : configWithoutFlags(plan);
  return config === null ? fromOptions : bootstrapListener(config);
}

/** This does not prepare the security flags, which would start a second KDC beside that of a running broker. */
function configWithoutFlags(plan: StartPlan): NodeConfig | null {
  const sources = sourcesOf(plan);
  try {
    return loadConfig(sources);
  } catch (error) {
    // Some settings are valid only with those flags.
    if (plan.security.tls || plan.security.users.length > 0) return null;
    throw error;
  }
}

/** Throws if success would make the user believe in protection or storage that the broker does not have. */
export function refuseUnmetOptions(broker: ServingBroker, plan: StartPlan): void {
  const config = plan.cluster ? null : configWithoutFlags(plan);
  const node = config && { logDirs: config.logDirs, securityProtocol: bootstrapProtocol(config) };
  const unmet = unmetOptions({ plan, sources: sourcesOf(plan), node }, broker.options);
  if (unmet.length > 0) throw unusable(broker, `already runs, and lacks what this start asks for: ${unmet.join(', ')}`);
}

/** Returns null if a new broker should start. Rejects if the one that has the port needs the user's decision. */
export async function existingBroker(
  { dataDir, cluster }: StartPlan,
  wanted: Address,
  waitedMs: number,
): Promise<ExistingBroker | null> {
  const { port } = wanted;
  if (port === 0) return null;
  const hasPort = (each: Instance, port: number, host: string | null = null): boolean =>
    isSelected(each, { kind: 'address', host, port });
  const ports = brokerPorts(port, cluster?.count ?? 1);
  const running = await runningInstances((each) => ports.some((one) => hasPort(each, one)));
  const ending = running.find((each) => isEnding(each, waitedMs));
  if (ending !== undefined) return { pid: ending.pid, state: 'stopping' };

  const isOwn = (each: Instance): boolean =>
    isSelected(each, { kind: 'default' }) ||
    (dataDir !== undefined && isSelected(each, { kind: 'dataDir', path: dataDir }));
  const own = running.find((each) => isOwn(each) && hasPort(each, port));

  // The port of a killed broker is free, but its cluster needs it back, and that cluster's clients still use it.
  const host = WILDCARDS.includes(wanted.host) ? null : wanted.host;
  const claimants = running.filter((each) => hasPort(each, port, host));
  const killed = claimants.find((each) => disruptionOn(each, port) === 'down');
  const intruder = claimants.find((each) => each !== killed);
  if (own === undefined && killed !== undefined) throw new ConfigError(await portHolderText(killed, port));
  if (own !== undefined && own === killed && intruder) throw new ConfigError(await portHolderText(intruder, port));
  if (own !== undefined) return ownBroker(own, port);
  const saved = savedProcesses().get(port);
  return saved === undefined || intruder ? null : unpublishedBroker(saved, wanted, waitedMs);
}

/** Finds a detached broker that serves, but that only this directory's log folder knows. */
export async function unrecordedBroker(selector: Selector): Promise<Pick<ServingBroker, 'pid' | 'stopCommand'> | null> {
  for (const [port, saved] of savedProcesses()) {
    const { pid, facts } = saved;
    const isWanted = attempt(() => isSelected({ ...facts, ...saved }, selector));
    const liveness = isWanted ? livenessOf(saved) : 'gone';
    if (liveness === 'gone') continue;
    const address = facts.listening?.[0] ?? { host: 'localhost', port };
    if (await responds(address, false, 0))
      return { pid, stopCommand: liveness === 'running' ? killCommand(pid) : null };
  }
  return null;
}

function isEnding(instance: Instance, waitedMs: number): boolean {
  if (waitedMs >= EXIT_TIMEOUT_MS) return false;
  return instance.state === 'stopping' || lostData(instance).paths.length > 0;
}

async function ownBroker(instance: Instance, port: number): Promise<ExistingBroker> {
  const { pid, state, listening } = instance;
  if (state !== 'serving') return { pid, state };
  const broker = servingBroker(instance, await stopCommandOf(instance, port));
  const address = listening.find((each) => each.port === port)!;
  if (disruptionOn(instance, port) === undefined && (await responds(address, expectsTls(instance)))) return broker;
  throw unusable(broker, `does not respond on port ${port}`);
}

async function unpublishedBroker(
  saved: SavedProcess,
  wanted: Address,
  waitedMs: number,
): Promise<ExistingBroker | null> {
  const liveness = livenessOf(saved);
  if (liveness === 'gone') return null;

  const { pid, startTime, facts } = saved;
  const instance = { ...facts, pid, startTime };
  if (isEnding(instance, waitedMs)) return { pid, state: 'stopping' };
  if (!(await responds(wanted, false))) return null;
  return servingBroker(instance, liveness === 'running' ? killCommand(pid) : null);
}

/** Throws if the broker could not start again with the data that it has left. */
function servingBroker(instance: Instance, stopCommand: string | null): ServingBroker {
  const notes = [...dataSentences(instance), ...warningsAbout(instance)];
  const optionsDigest = instance.build === BUILD ? instance.optionsDigest : null;
  const options = { ...instance, hasDirectory: (path: string) => isSelected(instance, { kind: 'dataDir', path }) };
  const broker = { state: 'serving', pid: instance.pid, notes, stopCommand, optionsDigest, options } as const;
  if (lostData(instance).isFatal) throw unusable(broker, 'still runs, but cannot keep records');
  return { ...broker, notes: [...notes, ...disruptionNotes(instance)] };
}

function disruptionNotes({ brokers, securityProtocol }: Instance): string[] {
  const notes = brokers.flatMap(({ nodeId, disruption }) => (disruption ? [`Broker ${nodeId} is ${disruption}.`] : []));
  const address = brokers.find(({ disruption }) => disruption === undefined)?.bootstrapServers;
  // The command would need a login, which the record does not have.
  const needsLogin = securityProtocol !== 'PLAINTEXT';
  if (notes.length === 0 || !address || needsLogin) return notes;
  return [...notes, `To bring back all brokers: ${invocation()} broker recover --bootstrap ${shellWord(address)}`];
}

function unusable({ pid, notes, stopCommand }: ServingBroker, problem: string): ConfigError {
  const advice = `To start a new one, stop it first${stopCommand === null ? '.' : `: ${stopCommand}`}`;
  const lines = [`this directory's broker (process ${pid}) ${problem}.`, ...notes, advice];
  return new ConfigError(lines.map(printable).join('\n  '));
}

function responds({ host, port }: Address, triesTlsFirst: boolean, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<boolean> {
  const isWildcard = WILDCARDS.includes(host);
  const probe = { host: isWildcard ? 'localhost' : host, port, triesTlsFirst, timeoutMs };
  return waitUntilServing({ ...probe, clock: systemClock, timer: systemTimer }).then(
    () => true,
    () => false,
  );
}
