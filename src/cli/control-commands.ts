/**
 * Implements `ottla status` and `ottla stop`. They send signals only to processes that have published an instance
 * record (see running-brokers.ts).
 */
import { resolve } from 'node:path';
import { printable } from '../base/printable.ts';
import { sleep } from '../base/sleep.ts';
import { systemClock, systemTimer } from '../base/system.ts';
import { formatEndpoint } from '../config/listeners.ts';
import { readLockFile, refusalOf, refusalOfUnnamedHolder } from '../io/lock-holder.ts';
import { exists, isRunning } from '../io/process-identity.ts';
import { requestStop } from '../io/process-records.ts';
import { LOCK_FILE } from '../log/log-files.ts';
import { waitUntilServing } from '../net/wait-until-serving.ts';
import { advertisedText, dataText, table } from './banner.ts';
import { unrecordedBroker } from './detach/existing-broker.ts';
import { commandFor, warningsAbout } from './found-broker.ts';
import { killCommand } from './invocation.ts';
import {
  type Address,
  DEFAULT_DATA_DIR,
  expectsTls,
  firstAddress,
  type Instance,
  isSelected,
  runningInstances,
  type Selector,
  sharesNetwork,
  wasStartedHere,
} from './running-brokers.ts';

export interface StatusCommand {
  readonly kind: 'status';
  readonly selector: Selector;
  readonly json: boolean;
}

export interface StopCommand {
  readonly kind: 'stop';
  readonly selector: Selector;
  readonly json: boolean;
  readonly timeoutMs: number;
}

type State =
  | Instance['state']
  | 'unresponsive'
  | 'stopped'
  | 'not-running'
  /** A process that this command does not control is using the directory or the port. */
  | 'unmanaged'
  | 'ambiguous';

interface Outcome {
  readonly exitCode: number;
  readonly state: State;
  readonly message: string;
  readonly instances: readonly Described[];
}

/** Codes 3 and 4 follow the LSB convention for an init script's `status` action. */
const exitCodes = { ok: 0, failed: 1, ambiguous: 2, notRunning: 3, unmanaged: 4 } as const;
const POLL_MS = 25;

/** Returns the exit code. */
export async function runControlCommand(command: StatusCommand | StopCommand): Promise<number> {
  const selected = await runningInstances((instance) => isSelected(instance, command.selector));
  const { exitCode, state, message, instances } = await outcomeOf(command, selected);
  if (command.json) {
    console.log(printable(JSON.stringify({ state, message, instances })));
    return exitCode;
  }
  const lines = [message];
  if (command.kind === 'status') {
    for (const [index, instance] of instances.entries()) {
      const warnings = warningsAbout(selected[index]!).map((warning) => ['warning', warning] as const);
      lines.push('', ...table([...rowsOf(instance), ...warnings]));
    }
  }
  const running = state === 'ambiguous' || state === 'not-running' ? await runningInstances() : [];
  if (state === 'ambiguous') lines.push(...selected.flatMap((instance) => choice(command, instance, running)));
  else if (running.length > 0) {
    lines.push('These are running:', ...running.flatMap((instance) => choice(command, instance, running)));
  }
  const isError = command.kind === 'stop' && exitCode !== exitCodes.ok;
  (isError ? console.error : console.log)(`${isError ? 'ottla: ' : ''}${lines.map(printable).join('\n')}`);
  return exitCode;
}

async function outcomeOf(command: StatusCommand | StopCommand, selected: readonly Instance[]): Promise<Outcome> {
  const [instance] = selected;
  if (instance === undefined) return noneFound(command);
  if (command.kind === 'status') return status(selected);
  if (selected.length === 1) return stop(instance, command.timeoutMs);
  return {
    exitCode: exitCodes.ambiguous,
    state: 'ambiguous',
    message: `${selected.length} Ottla processes match, so none was stopped. Choose one:`,
    instances: selected.map((each) => describe(each, each.state)),
  };
}

async function noneFound({ kind, selector }: StatusCommand | StopCommand): Promise<Outcome> {
  const unrecorded = await unrecordedBroker(selector);
  if (unrecorded !== null) {
    const { pid, stopCommand } = unrecorded;
    const advice = stopCommand === null ? 'Stop it as its banner said.' : `Stop it with: ${stopCommand}`;
    const message = `A detached broker of this directory (process ${pid}) is running, but this command cannot control it. ${advice}`;
    return { exitCode: exitCodes.unmanaged, state: 'unmanaged', message, instances: [] };
  }
  const occupant = await occupantOf(selector);
  if (occupant !== null) {
    const message =
      `${occupant}, but that is not a process that this command controls. It may be a broker embedded in a program, one broker of a ` +
      'cluster, or a broker of another user, container or release. Stop it where it was started.';
    return { exitCode: exitCodes.unmanaged, state: 'unmanaged', message, instances: [] };
  }
  return {
    // The broker is not running, which is what the caller of `stop` wants.
    exitCode: kind === 'stop' ? exitCodes.ok : exitCodes.notRunning,
    state: 'not-running',
    message: `Ottla is not running ${placeOf(selector)}.`,
    instances: [],
  };
}

function placeOf(selector: Selector): string {
  if (selector.kind === 'default') return `in ${resolve('.')}`;
  if (selector.kind === 'dataDir') return `on ${resolve(selector.path)}`;
  const { host, port } = selector;
  return host === null ? `on port ${port}` : `at ${formatEndpoint({ host, port })}`;
}

/** Describes the other process that uses the selected port or directory. Returns null if there is none. */
async function occupantOf(selector: Selector): Promise<string | null> {
  if (selector.kind === 'address') {
    const address = { host: selector.host ?? 'localhost', port: selector.port };
    return (await responds(address)) ? `A Kafka broker responds at ${formatEndpoint(address)}` : null;
  }
  const directory = resolve(selector.kind === 'dataDir' ? selector.path : DEFAULT_DATA_DIR);
  const lockPath = `${directory}/${LOCK_FILE}`;
  try {
    const refusal =
      refusalOfUnnamedHolder(lockPath) ?? refusalOf(lockPath, readLockFile(lockPath), systemClock.nowMs());
    return refusal === null ? null : `${directory} ${refusal.isCertain ? 'is' : 'may be'} in use by ${refusal.holder}`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    return code === 'ENOENT' || code === 'ENOTDIR' ? null : `${directory} may be in use (${lockPath}: ${code})`;
  }
}

/** Whether a broker at the address responds to a single ApiVersions request. */
function responds(address: Address, triesTlsFirst = false): Promise<boolean> {
  return waitUntilServing({ ...address, triesTlsFirst, timeoutMs: 0, clock: systemClock, timer: systemTimer }).then(
    () => true,
    () => false,
  );
}

async function status(selected: readonly Instance[]): Promise<Outcome> {
  const instances = await Promise.all(selected.map(async (instance) => describe(instance, await stateOf(instance))));
  const state = instances.find((instance) => instance.state !== 'serving')?.state ?? 'serving';
  return {
    exitCode: state === 'serving' ? exitCodes.ok : exitCodes.failed,
    state,
    message: state === 'unresponsive' ? 'Ottla is running, but a broker does not respond.' : `Ottla is ${state}.`,
    instances,
  };
}

async function stateOf(instance: Instance): Promise<State> {
  if (instance.state !== 'serving' || !sharesNetwork(instance)) return instance.state;
  const responses = await Promise.all(
    instance.brokers.map(
      ({ bootstrapServers }) =>
        bootstrapServers !== null && responds(firstAddress(bootstrapServers), expectsTls(instance)),
    ),
  );
  return responses.every(Boolean) ? 'serving' : 'unresponsive';
}

async function stop(instance: Instance, timeoutMs: number): Promise<Outcome> {
  const { pid, startTime } = instance;
  const recorded = { pid, startTime, seenMs: systemClock.nowMs() };
  const outcome = (exitCode: number, state: State, message: string): Outcome => {
    return { exitCode, state, message, instances: [describe(instance, state)] };
  };
  // Windows has no zombies, and reading a start time there would run PowerShell for every check.
  const isAlive = (): boolean => (instance.pipe === undefined ? isRunning(recorded) : exists(pid));
  // A process that is already stopping is skipped, because a second signal would abort its clean shutdown.
  const code = instance.state !== 'stopping' && isAlive() ? await requestStop(instance) : null;
  if (code !== null) return outcome(exitCodes.failed, instance.state, `Cannot signal process ${pid}: ${code}.`);

  const deadlineMs = systemClock.monotonicMs() + timeoutMs;
  while (isAlive()) {
    if (systemClock.monotonicMs() >= deadlineMs) {
      const advice = `Run this command again to keep waiting, or kill it with: ${killCommand(pid, { force: true })}`;
      return outcome(
        exitCodes.failed,
        'stopping',
        `Process ${pid} has not exited after ${timeoutMs / 1000} s. ${advice}`,
      );
    }
    await sleep(systemTimer, POLL_MS);
  }
  const address = bootstrapServersOf(instance);
  const stopped = `Stopped Ottla${address === null ? '' : ` at ${address}`} (process ${pid}).`;
  const folder = wasStartedHere(instance) ? '' : ` It was started in ${instance.workingDirectory}.`;
  return outcome(exitCodes.ok, 'stopped', stopped + folder);
}

/** An element of `instances` in the JSON output. */
interface Described
  extends Pick<
    Instance,
    'pid' | 'version' | 'advertised' | 'clusterId' | 'dataDirectories' | 'workingDirectory' | 'brokers'
  > {
  readonly state: State;
  readonly bootstrapServers: string | null;
  readonly securityProtocol: string;
  readonly ephemeral: boolean;
}

function describe(instance: Instance, state: State): Described {
  const { pid, version, advertised, clusterId, dataDirectories, workingDirectory, brokers } = instance;
  const [bootstrapServers, ephemeral] = [bootstrapServersOf(instance), dataDirectories.length === 0];
  return {
    state,
    pid,
    version,
    bootstrapServers,
    securityProtocol: instance.securityProtocol,
    advertised,
    clusterId,
    ephemeral,
    dataDirectories,
    workingDirectory,
    brokers,
  };
}

function bootstrapServersOf({ brokers }: Instance): string | null {
  return brokers.flatMap(({ bootstrapServers }) => bootstrapServers ?? []).join(',') || null;
}

function rowsOf(instance: Described): (readonly [string, string | null])[] {
  const { brokers, bootstrapServers } = instance;
  const members = brokers.map(
    ({ nodeId, pid, disruption }) => `${nodeId} (${disruption ?? (pid === null ? 'down' : `process ${pid}`)})`,
  );
  return [
    ['state', instance.state],
    ['bootstrap', bootstrapServers],
    ['security', instance.securityProtocol === 'PLAINTEXT' ? null : instance.securityProtocol],
    ['advertised', bootstrapServers === null ? null : advertisedText(instance.advertised)],
    ['brokers', brokers.length > 1 ? members.join(', ') : null],
    ['cluster id', instance.clusterId],
    ['data', dataText(instance.dataDirectories)],
    ['process id', String(instance.pid)],
    ['started in', instance.workingDirectory],
  ];
}

/** Describes `instance`, and gives the command that selects it. Neither cmd nor an interactive zsh has `#` comments. */
function choice({ kind }: StatusCommand | StopCommand, instance: Instance, running: readonly Instance[]): string[] {
  const title = `  process ${instance.pid}, started in ${instance.workingDirectory}`;
  const command = commandFor(kind, instance, running);
  return command === null ? [title] : [title, `    ${command}`];
}
