/** `kafka-reassign-partitions`. */

import { partitionName } from '../../../toolkit/client/phrases.ts';
import { exceptionFor, withException } from '../exceptions.ts';
import type { Tool } from '../tool.ts';
import { CONNECTION_OPTIONS, CONTROLLER_OPTION, type Connection } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import { parseInteger, type ToolOptions } from '../tool-options.ts';
import { assignmentsJson, currentAssignments, proposeAssignments, withLogDirs } from './assignments.ts';
import {
  alterReassignments,
  listReassignments,
  type PartitionResult,
  type Reassignment,
  reasonOf,
} from './controller-requests.ts';
import { type Assignment, readAssignments, readTopics, refuseRepeats } from './json-files.ts';
import { locate, moveStatus, movesOf, startMoves } from './log-dirs.ts';
import { plural, sorted } from './partition-lists.ts';
import { clearThrottles, type Transfer, throttleLogDirs, throttleTransfers } from './throttles.ts';

/** An action yields its output without the last line feed of each part. */
type Action = (options: ToolOptions, connect: () => Promise<Connection>) => AsyncGenerator<string>;

const FILE = 'reassignment-json-file';
const LOG_DIR_THROTTLE = 'replica-alter-log-dirs-throttle';
const KEEPS_FACTOR = 'disallow-replication-factor-change';
const DEFAULT_TIMEOUT_MS = 10_000;
/** Kafka's tool prints this without a line feed. */
const NO_MOVES = 'None of the specified partition moves are active.';

const ACTIONS = {
  generate: { run: generate, options: ['topics-to-move-json-file', 'broker-list', 'disable-rack-aware'] },
  execute: { run: execute, options: [FILE, 'additional', 'throttle', LOG_DIR_THROTTLE, 'timeout', KEEPS_FACTOR] },
  verify: { run: verify, options: [FILE, 'preserve-throttles'] },
  cancel: { run: cancel, options: [FILE, 'preserve-throttles', 'timeout'] },
  list: { run: list, options: [] as string[] },
} satisfies Record<string, { run: Action; options: string[] }>;

/** Kafka's tool prints these failures to standard output. */
class Refusal extends ToolError {}

export const kafkaReassignPartitions: Tool = {
  summary: 'Moves the replicas of partitions to other brokers or log directories.',
  options: {
    ...CONNECTION_OPTIONS,
    generate: { help: 'propose replicas for some topics, and change nothing' },
    execute: { help: 'start the reassignments of the file' },
    verify: { help: 'show their progress, and clear the throttles when all are complete' },
    cancel: { help: 'cancel the reassignments of the file' },
    list: { help: 'list the reassignments that are in progress' },
    'topics-to-move-json-file': { value: 'file', help: 'the topics of --generate, as {"topics":[{"topic":"a"}]}' },
    'broker-list': { value: 'ids', help: 'the brokers of --generate, such as 1,2,3' },
    'disable-rack-aware': { help: 'make --generate ignore racks' },
    [FILE]: { value: 'file', help: 'the new replicas, in the form that --generate prints' },
    additional: { help: 'execute although other reassignments are in progress' },
    [KEEPS_FACTOR]: { help: "refuse to change a partition's number of replicas" },
    throttle: { value: 'bytes', help: 'the limit per second between brokers' },
    [LOG_DIR_THROTTLE]: { value: 'bytes', help: 'the limit per second between log directories' },
    'preserve-throttles': { help: 'make --verify and --cancel keep the throttles' },
    timeout: {
      value: 'ms',
      help: `the wait for a move between log directories to start (default: ${DEFAULT_TIMEOUT_MS})`,
    },
    'bootstrap-controller': CONTROLLER_OPTION,
  },
  async run({ options, output, connect }) {
    const name = options.oneOf(Object.keys(ACTIONS) as (keyof typeof ACTIONS)[]);
    if (options.has('bootstrap-controller') && name !== 'list') {
      throw new ToolError('Ottla implements --bootstrap-controller only for --list. Use --bootstrap-server.');
    }
    const action = ACTIONS[name];
    const all = Object.values(ACTIONS).flatMap((each) => each.options);
    options.refuseWith(
      name,
      all.filter((option) => !action.options.includes(option)),
    );
    try {
      for await (const text of action.run(options, () => connect({ clientId: 'reassign-partitions-tool' }))) {
        await (text === NO_MOVES ? output.print(text) : output.lines(text.split('\n')));
      }
      return 0;
    } catch (error) {
      // Kafka's tool prints its exceptions to standard output. A terminal already shows standard error.
      const isException = error instanceof Error && exceptionFor(error) !== null;
      if (isException && !output.isTerminal) await output.lines([withException(error)]);
      if (!(error instanceof Refusal)) throw error;
      await output.lines(error.message.split('\n'));
      return 1;
    }
  },
};

async function* generate(...[options, connect]: Parameters<Action>): ReturnType<Action> {
  options.required('broker-list');
  const ids = options.list('broker-list')!;
  const brokerIds = ids.map((id) => parseInteger(id, 'Each id in --broker-list'));
  refuseRepeats(brokerIds, '--broker-list');
  const topics = readTopics(options, options.required('topics-to-move-json-file'));
  const { client, session } = await connect();
  const current = await currentAssignments(client, topics);
  const missing = topics.find((topic) => !current.has(partitionName({ topic, partition: 0 })));
  if (missing !== undefined) throw await client.unknownTopic(missing);
  const usesRacks = !options.has('disable-rack-aware');
  const proposed = await proposeAssignments(session, [...current.values()], { brokerIds, usesRacks });
  yield `Current partition replica assignment\n${assignmentsJson(await withLogDirs(client, [...current.values()]))}\n`;
  yield `Proposed partition reassignment configuration\n${assignmentsJson(proposed)}`;
}

async function* execute(...[options, connect]: Parameters<Action>): ReturnType<Action> {
  const targets = executableTargets(options);
  const [rate, logDirRate] = ['throttle', LOG_DIR_THROTTLE].map((name) =>
    (options.integer(name, 64) ?? -1) < 0 ? null : String(BigInt(options.required(name))),
  );
  const timeoutMs = options.integer('timeout', 64) ?? DEFAULT_TIMEOUT_MS;

  const { client, session } = await connect();
  const active = await listReassignments(client);
  if (active.length > 0 && !options.has('additional')) {
    throw new Refusal(
      'Cannot execute because there is an existing partition assignment. Add --additional to start this one too, or to change the throttle.',
    );
  }

  const running = (await client.retrying(() => client.metadata([]))).brokers.map(({ nodeId }) => nodeId);
  const unknown = targets.flatMap(({ replicas }) => replicas).find((id) => !running.includes(id));
  if (unknown !== undefined) throw new ToolError(`Unknown broker id ${unknown}. The running brokers are ${running}.`);

  const current = await currentAssignments(
    client,
    targets.map(({ topic }) => topic),
  );
  const missing = targets.map(partitionName).filter((name) => !current.has(name));
  if (missing.length > 0)
    throw new ToolError(`There is no partition ${missing.join(', ')}.`, { kafkaError: 'UNKNOWN_TOPIC_OR_PARTITION' });

  const before = await withLogDirs(
    client,
    targets.map((each) => current.get(partitionName(each))!),
  );
  yield `Current partition replica assignment\n\n${assignmentsJson(before)}\n`;
  yield `Save this to use as the --${FILE} option during rollback`;

  const moves = movesOf(targets);
  if (rate || logDirRate) {
    yield 'Warning: You must run --verify periodically, until the reassignment completes, to ensure the throttle is removed.';
  }
  if (rate) {
    await throttleTransfers(session, transfersOf(targets, { active, current }), rate);
    yield `The inter-broker throttle limit was set to ${rate} B/s`;
  }
  if (logDirRate) {
    await throttleLogDirs(
      session,
      moves.map(({ broker }) => broker),
      logDirRate,
    );
    yield `The replica-alter-dir throttle limit was set to ${logDirRate} B/s`;
  }

  const failed = await alterReassignments(client, targets, {
    allowReplicationFactorChange: !options.has(KEEPS_FACTOR),
  });
  refuseFailures('Error reassigning partition(s):', failed);
  yield `Successfully started partition reassignment${plural(targets)} for ${targets.map(partitionName)}`;
  yield* startMoves(client, moves, timeoutMs);
}

function executableTargets(options: ToolOptions): Assignment[] {
  const path = options.required(FILE);
  const targets = sorted(readAssignments(options, path));
  if (targets.length === 0) throw new ToolError(`${path} has no partitions.`);
  refuseRepeats(targets.map(partitionName), path);
  for (const target of targets) {
    if (target.replicas.length === 0) throw new ToolError(`${path} gives ${partitionName(target)} no replicas.`);
    refuseRepeats(target.replicas, `The replica list of ${partitionName(target)}`);
  }
  return targets;
}

/** A topic has one list of throttled replicas, so the result includes the reassignments that are in progress. */
function transfersOf(
  targets: readonly Assignment[],
  { active, current }: { active: readonly Reassignment[]; current: ReadonlyMap<string, Assignment> },
): Transfer[] {
  const transfers = new Map<string, Transfer>();
  for (const each of active) {
    const sources = each.replicas.filter((id) => !each.addingReplicas.includes(id));
    transfers.set(partitionName(each), { ...each, sources, destinations: each.addingReplicas });
  }
  for (const each of targets) {
    const sources = transfers.get(partitionName(each))?.sources ?? current.get(partitionName(each))!.replicas;
    transfers.set(partitionName(each), {
      ...each,
      sources,
      destinations: each.replicas.filter((id) => !sources.includes(id)),
    });
  }
  return [...transfers.values()];
}

async function* verify(...[options, connect]: Parameters<Action>): ReturnType<Action> {
  const targets = sorted(readAssignments(options, options.required(FILE)));
  const { client, session } = await connect();
  const active = new Set((await listReassignments(client)).map(partitionName));
  const current = await currentAssignments(
    client,
    targets.map(({ topic }) => topic),
  );
  yield 'Status of partition reassignment:';
  for (const target of targets) {
    const name = partitionName(target);
    const replicas = String(current.get(name)?.replicas ?? []);
    if (active.has(name)) yield `Reassignment of partition ${name} is still in progress.`;
    else if (replicas === String(target.replicas)) yield `Reassignment of partition ${name} is completed.`;
    else {
      yield `There is no active reassignment of partition ${name}, but replica set is ${replicas} rather than ${target.replicas}.`;
    }
  }
  const moves = movesOf(targets);
  const locationOf = await locate(client, moves);
  yield moves.map((move) => moveStatus(move, locationOf(move))).join('\n');
  const hasMoved = moves.map(locationOf).every(({ current, future }) => current !== undefined && future === undefined);
  if (active.size === 0 && hasMoved && !options.has('preserve-throttles')) yield* clearThrottles(session, targets);
}

async function* cancel(...[options, connect]: Parameters<Action>): ReturnType<Action> {
  const targets = readAssignments(options, options.required(FILE));
  const timeoutMs = options.integer('timeout', 64) ?? DEFAULT_TIMEOUT_MS;
  const { client, session } = await connect();
  const names = new Set(targets.map(partitionName));
  const active = (await listReassignments(client)).filter((each) => names.has(partitionName(each)));
  if (active.length === 0) yield 'None of the specified partition reassignments are active.';
  else {
    const failed = await alterReassignments(
      client,
      active.map((each) => ({ ...each, replicas: null })),
    );
    refuseFailures(`Error cancelling partition reassignment${plural(failed)} for:`, failed);
    yield `Successfully cancelled partition reassignment${plural(active)} for: ${active.map(partitionName)}`;
  }
  const moves = movesOf(targets);
  const locationOf = await locate(client, moves);
  // A move to the current directory cancels the one that is in progress.
  const reversals = moves.flatMap((move) => {
    const { current, future } = locationOf(move);
    return current === undefined || future === undefined ? [] : { ...move, path: current };
  });
  if (reversals.length === 0) yield NO_MOVES;
  yield* startMoves(client, reversals, timeoutMs);
  if (!options.has('preserve-throttles')) yield* clearThrottles(session, targets);
}

async function* list(...[, connect]: Parameters<Action>): ReturnType<Action> {
  const active = await listReassignments((await connect()).client);
  yield active.length === 0 ? 'No partition reassignments found.' : 'Current partition reassignments:';
  for (const each of active) {
    const lists = { replicas: each.replicas, adding: each.addingReplicas, removing: each.removingReplicas };
    const parts = Object.entries(lists).flatMap(([label, ids]) => (ids.length === 0 ? [] : `${label}: ${ids}.`));
    yield `${partitionName(each)}: ${parts.join(' ')}`;
  }
}

function refuseFailures(heading: string, failed: readonly PartitionResult[]): void {
  if (failed.length === 0) return;
  throw new Refusal([heading, ...failed.map((each) => `${partitionName(each)}: ${reasonOf(each)}`)].join('\n'));
}
