// Starts a broker or cluster behind each front end of the control API. Call these inside a test, which stops them when it ends.

import { onTestFinished } from 'vitest';
import { Broker, type BrokerOptions, type Cluster, connect, type RemoteBroker } from '../../../src/index.ts';
import { startProcess } from '../processes.ts';
import { ottlaMainPath } from './brokers.ts';

export const TESTKIT_KINDS = ['broker', 'cluster', 'remote broker', 'processes'] as const;
export type TestkitKind = (typeof TESTKIT_KINDS)[number];

export interface TestkitOptions
  extends Pick<BrokerOptions, 'topics' | 'config' | 'users' | 'acl' | 'kerberos' | 'from'> {
  /** More arguments for `ottla`. They apply only to 'processes'. */
  readonly args?: readonly string[];
  /** Receives the function that stops the brokers. A file that shares them passes its own, and calls that in `afterAll`. */
  readonly onStop?: (stop: () => Promise<void>) => void;
}

export interface ProcessesTestkit extends RemoteBroker {
  /** Returns the ID of a broker's newest process. The supervisor restarts a broker that is killed. */
  processId(nodeId: number): number;
  output(): string;
}

interface Started {
  broker: Broker;
  cluster: Cluster;
  /** An embedded broker, reached through `connect()`. */
  'remote broker': RemoteBroker;
  /** `ottla --brokers 3 --ephemeral`, reached through `connect()`. It needs a current build. */
  processes: ProcessesTestkit;
}

/** With `users`, the remote kinds log in as the first one. */
export async function startTestkit<Kind extends TestkitKind>(
  kind: Kind,
  { args = [], onStop = (stop) => onTestFinished(stop), ...options }: TestkitOptions = {},
): Promise<Started[Kind]> {
  if (kind === 'processes') return (await startProcesses({ ...options, args, onStop })) as Started[Kind];
  const common = { ...options, port: 0, ephemeral: true };
  const embedded = kind === 'cluster' ? await Broker.start({ ...common, brokers: 3 }) : await Broker.start(common);
  onStop(() => embedded.stop());
  const testkit = kind === 'remote broker' ? await connect(embedded.bootstrapServers, options.users?.[0]) : embedded;
  return testkit as Started[Kind];
}

async function startProcesses(options: TestkitOptions): Promise<ProcessesTestkit> {
  const processIds = new Map<number, number>();
  let onServing = (_bootstrapServers: string): void => undefined;
  const serving = new Promise<string>((resolve) => {
    onServing = resolve;
  });
  const supervisor = startProcess(process.execPath, [ottlaMainPath(), ...commandLineOf(options)], {
    onStdoutLine(line) {
      if (line.includes('"msg":"the cluster serves"')) onServing(JSON.parse(line).bootstrapServers);
      if (!line.includes('"msg":"a broker is started"')) return;
      const { node, processId } = JSON.parse(line);
      processIds.set(node, processId);
    },
  });
  options.onStop?.(() => supervisor.stop());
  const bootstrapServers = await Promise.race([serving, supervisor.exited]);
  if (typeof bootstrapServers !== 'string') throw new Error(`The cluster did not start:\n${supervisor.output()}`);
  return Object.assign(await connect(bootstrapServers, options.users?.[0]), {
    processId: (nodeId: number) => processIds.get(nodeId)!,
    output: supervisor.output,
  });
}

function commandLineOf({
  topics = [],
  config,
  users = [],
  acl = false,
  kerberos,
  args = [],
}: TestkitOptions): string[] {
  const pairs = (settings: BrokerOptions['config'] = {}): string[] =>
    Object.entries(settings).flatMap(([name, value]) => (value === undefined ? [] : `${name}=${value}`));
  return [
    ...['--brokers', '3', '--port', '0'],
    ...(args.includes('--data-dir') ? [] : ['--ephemeral']),
    ...topics.flatMap(({ name, partitions = 1, replicas, configs }) => {
      const settings = pairs(configs).join(',');
      const rest = settings === '' ? (replicas === undefined ? [] : [replicas]) : [replicas ?? 3, settings];
      return ['--topic', [name, partitions, ...rest].join(':')];
    }),
    ...pairs(config).flatMap((pair) => ['--override', pair]),
    ...users.flatMap(({ username, password }) => ['--user', `${username}:${password}`]),
    ...(acl ? ['--acl'] : []),
    ...(kerberos ? ['--kerberos'] : []),
    ...args,
  ];
}
