/** Describes a running broker that a start has found: whose it is, what it runs, and whether its data still exists. */
import { existsSync } from 'node:fs';
import { printable } from '../base/printable.ts';
import { version } from '../base/version.ts';
import { formatEndpoint } from '../config/listeners.ts';
import { NodeFileSystem } from '../io/node-file-system.ts';
import { controllerCount, memberPathOf } from '../local/cluster-layout.ts';
import { isLostDirectory } from '../quorum/lost-voters.ts';
import { invocation, killCommand, shellWord } from './invocation.ts';
import {
  BUILD,
  disruptionOn,
  firstAddress,
  type Instance,
  isSelected,
  runningInstances,
  type Selector,
  sharesNetwork,
} from './running-brokers.ts';

function instancesOn(port: number, host: string | null = null): Promise<Instance[]> {
  return runningInstances((each) => isSelected(each, { kind: 'address', host, port }));
}

/** The command works in any directory. */
export async function stopCommandOf(instance: Instance, port: number): Promise<string> {
  const holders = (await instancesOn(port)).filter(({ state }) => state !== 'starting');
  return holders.length <= 1 ? `${invocation()} stop --port ${port}` : commandFor('stop', instance, holders)!;
}

/** Returns a command that selects none of the other instances, or null if no flag does. */
export function commandFor(kind: 'status' | 'stop', instance: Instance, running: readonly Instance[]): string | null {
  const isUnique = (selector: Selector): boolean =>
    running.every((each) => each.pid === instance.pid || !isSelected(each, selector));
  const address = (sharesNetwork(instance) ? instance.brokers : [])
    .flatMap(({ bootstrapServers }) => (bootstrapServers === null ? [] : firstAddress(bootstrapServers)))
    .find((each) => isUnique({ kind: 'address', ...each }));
  if (address !== undefined) return `${invocation()} ${kind} --bootstrap ${shellWord(formatEndpoint(address))}`;
  const path = instance.dataDirectories.find((each) => isUnique({ kind: 'dataDir', path: each }));
  if (path !== undefined) return `${invocation()} ${kind} --data-dir ${shellWord(path)}`;
  return kind === 'stop' ? killCommand(instance.pid) : null;
}

/** The loss `isFatal` if the remaining directories could not start again. */
export function lostData(instance: Instance): { readonly paths: string[]; readonly isFatal: boolean } {
  const { state, pid, brokers, dataDirectories, clusterId } = instance;
  // A broker that is starting may not have formatted its directories yet.
  if (state === 'starting' || clusterId === null) return { paths: [], isFatal: false };
  const isSupervisor = brokers[0]?.pid !== pid;
  const all = dataDirectories.flatMap((path) =>
    isSupervisor ? brokers.map(({ nodeId }) => memberPathOf(path, nodeId)) : [path],
  );
  const paths = all.filter((path) => isLostDirectory(new NodeFileSystem(), path, clusterId));
  const isTotal = paths.length > 0 && paths.length === all.length;
  if (isTotal) return { paths: [...dataDirectories], isFatal: true };
  const voters = isSupervisor ? all.slice(0, controllerCount(brokers.length)) : [];
  return { paths, isFatal: voters.filter((path) => paths.includes(path)).length > voters.length / 2 };
}

/** Returns a sentence for each fact that a user would not expect of a running broker. */
export function warningsAbout(instance: Instance): string[] {
  const warnings: string[] = [];
  if (instance.version !== version) warnings.push(`It runs Ottla ${instance.version}, but this command is ${version}.`);
  else if (instance.build !== BUILD) warnings.push(`It runs a different build of Ottla ${version} than this command.`);
  const { paths } = lostData(instance);
  if (paths.length > 0) warnings.push(`Its data in ${paths.join(', ')} was deleted or moved.`);
  return warnings;
}

export function dataSentences(instance: Instance): string[] {
  const { dataDirectories } = instance;
  if (dataDirectories.length === 0) return ['Its data is in memory only, so a stop discards it.'];
  return lostData(instance).paths.length > 0 ? [] : [`Its data is in ${dataDirectories.join(', ')}.`];
}

export async function portHolderText(instance: Instance, port: number): Promise<string> {
  const { pid, workingDirectory } = instance;
  const folder = existsSync(workingDirectory) ? workingDirectory : `${workingDirectory}, which no longer exists`;
  const lines = [
    `Port ${port} belongs to Ottla (process ${pid}), started in ${folder}.`,
    ...dataSentences(instance),
    ...warningsAbout(instance),
    `Choose another port, or stop it: ${await stopCommandOf(instance, port)}`,
  ];
  return lines.map(printable).join('\n  ');
}

/** Returns the lines that follow a start's error if another Ottla has its port, and otherwise an empty string. */
export async function portHolderNote(error: unknown): Promise<string> {
  if (!(error instanceof Error)) return '';
  const { code, port, address } = error as NodeJS.ErrnoException & { port?: number; address?: string };
  if (code !== 'EADDRINUSE' || port === undefined) return portHolderNote(error.cause);

  const isWildcard = address === '::' || address === '0.0.0.0';
  // A start, such as this one, lists ports that it has not bound, and a killed broker has released its port.
  const holder = (await instancesOn(port, isWildcard ? null : address)).find(
    (each) => each.state !== 'starting' && disruptionOn(each, port) !== 'down' && each.pid !== process.ppid,
  );
  return holder === undefined ? '' : `\n  ${await portHolderText(holder, port)}`;
}
