// Runs one script against one broker and returns the transcript, which holds the normalised response of each step.

import { setTimeout as sleep } from 'node:timers/promises';
import { withOldVersions } from '../../../src/releases/old-clients/schemas.ts';
import {
  type Body,
  type RawAnswer,
  RawConnection,
  type RawRequest,
  schemaOf,
} from '../../support/clients/raw-client.ts';
import type { RunningBroker } from '../../support/clusters/brokers.ts';
import { passwordOf } from '../../support/clusters/secured.ts';
import { Normaliser, valueAt } from './normalise.ts';
import { batch, createTopic, isLateBatch, type NewBatch, type RequestStep, type Script } from './script.ts';
import { fetching, reading } from './scripts/record-requests.ts';

export interface TranscriptEntry {
  readonly step: string;
  readonly api: string;
  /** The normalised response, as plain JSON values. */
  readonly answer: unknown;
}

/** The response timeouts: a long one for a busy machine, and a short one for requests whose handler is known to crash. */
const PATIENCE_MS = 60_000;
const SILENCE_MS = 8_000;
/** Collections that Apache Kafka keeps in a hash table. */
const UNORDERED: Readonly<Record<string, readonly string[]>> = {
  ApiVersions: ['supportedFeatures', 'finalizedFeatures'],
  JoinGroup: ['members'],
  DescribeTransactions: ['transactionStates.*.topics.*.partitions'],
  DescribeGroups: ['groups', 'groups.*.members'],
  ListOffsets: ['topics', 'topics.*.partitions'],
  Produce: ['responses', 'responses.*.partitionResponses'],
  DeleteRecords: ['topics', 'topics.*.partitions'],
  AlterClientQuotas: ['entries'],
  DescribeClientQuotas: ['entries'],
};
const SETTLE_TRIES = 1_000;
/** Config sources in a DescribeConfigs response. */
const DYNAMIC_BROKER = 2;
const DYNAMIC_DEFAULT_BROKER = 3;

export type ScriptTarget = Pick<RunningBroker, 'kind' | 'port' | 'controllerPort' | 'dataPath'> & {
  /** The broker is or emulates a release before 4.0, so it has neither share groups nor group configs. */
  readonly isBefore4?: boolean;
};

export async function runScript(
  script: Script,
  broker: ScriptTarget,
  clusterId: string,
  user?: string,
): Promise<TranscriptEntry[]> {
  const run = new ScriptRun(script, broker, clusterId, user);
  try {
    await run.run();
    return run.transcript;
  } catch (error) {
    // The steps that completed are still compared.
    return [...run.transcript, { step: 'end of the script', api: '', answer: `failed: ${textOf(error)}` }];
  } finally {
    run.close();
  }
}

/** Opens a connection, and logs in with SASL PLAIN if there is a user. */
export async function connectAs(user: string | undefined, port: number): Promise<RawConnection> {
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  if (user === undefined) return connection;
  await connection.send({ api: 'SaslHandshake', version: 1, body: { mechanism: 'PLAIN' } });
  const authBytes = Buffer.from(`\0${user}\0${passwordOf(user)}`);
  const answer = await connection.send({ api: 'SaslAuthenticate', version: 2, body: { authBytes } });
  if (answer.kind === 'answer' && answer.body['errorCode'] === 0) return connection;
  connection.close();
  throw new Error(`${user} cannot log in: ${JSON.stringify(answer)}`);
}

type Route = Pick<RequestStep, 'connection' | 'listener' | 'user'>;

function connectionOf({ connection, listener, user }: Route): string {
  return `${listener === 'controller' ? 'to the controller' : (connection ?? 'main')} as ${user ?? 'the default user'}`;
}

class ScriptRun {
  readonly #script: Script;
  readonly #broker: ScriptTarget;
  readonly #user: string | undefined;
  readonly #normaliser: Normaliser;
  readonly #connections = new Map<string, RawConnection>();
  /** Counts the barrier config changes, because each must set a new value. */
  #barriers = 0;
  readonly #saved = new Map<string, unknown>();
  readonly #later = new Map<string, { step: RequestStep; title: string; answer: Promise<RawAnswer> }>();
  readonly transcript: TranscriptEntry[] = [];

  constructor(script: Script, broker: ScriptTarget, clusterId: string, user: string | undefined) {
    this.#user = user;
    this.#script = script;
    this.#broker = broker;
    const { port, controllerPort, dataPath } = broker;
    this.#normaliser = new Normaliser({ clusterId, ports: [port, controllerPort], dataPath });
  }

  async run(): Promise<void> {
    const settings = this.#script.alone ? await this.#brokerSettings() : '';
    await this.#runSteps();
    if (!this.#script.alone) return;
    // Broker configs apply to all topics, so a leftover retention setting would delete the next script's records at a random time.
    const left = await this.#brokerSettings();
    if (left !== settings) throw new Error(`the script left the broker configs as ${left}, but they were ${settings}`);
  }

  async #runSteps(): Promise<void> {
    for (const [index, step] of this.#script.steps.entries()) {
      if ('take' in step) {
        const later = this.#later.get(step.take);
        if (later === undefined) throw new Error(`${this.#script.name}: nothing was sent as ${step.take}`);
        this.#take(later.step, `${later.title} (answer)`, await later.answer);
      } else if ('ready' in step) {
        await this.#untilServed(this.#expand(step.ready) as string, null);
        // Apache Kafka's group coordinator learns of a topic after its partitions are served, and before any later change.
        if (this.#broker.kind === 'apache') await this.#untilConfigsSeen();
      } else if ('settled' in step) {
        if (this.#broker.kind === 'apache') await this.#untilConfigsSeen();
      } else {
        await this.#request(step, `${index} ${step.name ?? ''} ${step.api} v${step.version}`.replaceAll('  ', ' '));
      }
    }
  }

  close(): void {
    for (const connection of this.#connections.values()) connection.close();
  }

  async #request(step: RequestStep, title: string): Promise<void> {
    const connection = await this.#connection(step);
    const body = this.#expand(step.body ?? {}) as Body;
    const silenceMs = step.silent ? SILENCE_MS : PATIENCE_MS;
    let answered: Promise<RawAnswer>;
    try {
      answered = connection.send({ ...step, body }, silenceMs);
    } catch (error) {
      throw new Error(`${this.#script.name}: ${title} cannot be sent`, { cause: error });
    }
    if (step.later !== undefined) {
      this.#later.set(step.later, { step, title, answer: answered });
      return;
    }
    if (step.probe) void connection.send({ api: 'ApiVersions', version: 0 }, PATIENCE_MS);
    let answer = await answered;
    for (let tries = 0; tries < SETTLE_TRIES && !holds(step, answer); tries++) {
      await sleep(10);
      answer = await connection.send({ ...step, body }, silenceMs);
    }
    this.#take(step, title, answer);
    if (step.api === 'JoinGroup' && answer.kind === 'answer') {
      // Both brokers respond before a new group's record is committed and visible. A stable OffsetFetch waits for that.
      await this.#ask({
        api: 'OffsetFetch',
        version: 7,
        body: { groupId: body['groupId'], topics: [], requireStable: true },
      });
    }
    // A script that sends requests directly to the controller decides for itself when to wait for the broker.
    if (answer.kind === 'answer' && step.listener !== 'controller') await this.#settle(step.api, body, answer.body);
  }

  #take(step: RequestStep, title: string, answer: RawAnswer): void {
    // A crashed handler blocks its connection, so later steps need a new one.
    if (answer.kind === 'silence') this.#connections.get(connectionOf(step))?.close();
    if (answer.kind === 'answer') {
      for (const [name, path] of Object.entries(step.save ?? {})) this.#saved.set(name, valueAt(answer.body, path));
    }
    if (step.setup) {
      // After a failed setup step, the remaining responses would be equal for the wrong reason.
      const problem = answer.kind === 'answer' ? firstError(answer.body) : answer.kind;
      if (problem !== null)
        throw new Error(`${this.#script.name}: ${title} failed on ${this.#broker.kind}: ${problem}`);
      if (!holds(step, answer))
        throw new Error(`${this.#script.name}: ${title} never reached its condition on ${this.#broker.kind}`);
      return;
    }
    this.transcript.push({
      step: title,
      api: step.api,
      answer:
        answer.kind === 'answer'
          ? this.#normaliser.normalise(
              withOldVersions(schemaOf(`${step.api}Response`)),
              step.version,
              this.#kept(step, answer.body),
              [...(UNORDERED[step.api] ?? []), ...(step.unordered ?? [])],
            )
          : answer.kind,
    });
  }

  #kept(step: RequestStep, body: Body): Body {
    if (step.keep === undefined) return body;
    const { of, by, values } = step.keep;
    const kept = (body[of] as Body[]).filter((element) =>
      values === undefined ? String(element[by]).startsWith(`${this.#script.name}-`) : values.includes(element[by]),
    );
    return { ...body, [of]: kept };
  }

  async #connection(route: Route): Promise<RawConnection> {
    const name = connectionOf(route);
    let connection = this.#connections.get(name);
    if (connection === undefined || connection.closed) {
      const port = route.listener === 'controller' ? this.#broker.controllerPort : this.#broker.port;
      connection = await connectAs(route.user ?? this.#user, port);
      this.#connections.set(name, connection);
    }
    return connection;
  }

  #expand(value: unknown): unknown {
    if (typeof value === 'string') {
      if (!value.startsWith('$')) return value.replaceAll('@', `${this.#script.name}-`);
      if (!this.#saved.has(value.slice(1))) throw new Error(`${this.#script.name}: ${value} was not saved`);
      return this.#saved.get(value.slice(1));
    }
    if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return value;
    if (Array.isArray(value)) return value.map((element) => this.#expand(element));
    if (isLateBatch(value)) return batch(this.#expand(value.batchOf) as NewBatch);
    return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, this.#expand(inner)]));
  }

  // ---- Apache Kafka responds to a metadata change before its broker has applied it. Ottla does not, so it gets no wait. ----

  async #settle(api: string, request: Body, response: Body): Promise<void> {
    if (this.#broker.kind !== 'apache' || request['validateOnly'] === true) return;
    const succeeded = (field: string): Body[] =>
      (response[field] as Body[] | undefined)?.filter(({ errorCode }) => errorCode === 0) ?? [];
    switch (api) {
      case 'CreateTopics':
        for (const { name } of succeeded('topics')) await this.#untilServed(name as string, null);
        break;
      case 'CreatePartitions':
        for (const { name } of succeeded('results')) {
          const asked = (request['topics'] as Body[]).find((topic) => topic['name'] === name);
          await this.#untilServed(name as string, asked?.['count'] as number);
        }
        break;
      case 'DeleteTopics':
        for (const { name } of succeeded('responses')) await this.#untilGone(name as string);
        if (succeeded('responses').length > 0) await this.#untilConfigsSeen();
        break;
      case 'AlterConfigs':
      case 'IncrementalAlterConfigs':
        if (succeeded('responses').length > 0) await this.#untilConfigsSeen();
        break;
      case 'CreateAcls':
      case 'DeleteAcls':
        if (succeeded('results').length + succeeded('filterResults').length > 0) await this.#untilConfigsSeen();
        break;
      case 'UpdateFeatures':
        if (response['errorCode'] === 0) await this.#untilConfigsSeen();
        break;
      case 'AlterClientQuotas':
        // An entity that is named twice gets an error, but its first change is applied.
        if (succeeded('entries').length > 0 || (request['entries'] as Body[] | undefined)?.[1])
          await this.#untilConfigsSeen();
    }
  }

  async #untilServed(topic: string, partitionCount: number | null): Promise<void> {
    await this.#until(`${topic} is served`, async () => {
      const metadata = await this.#ask({
        api: 'Metadata',
        version: 4,
        body: { topics: [{ name: topic }], allowAutoTopicCreation: false },
      });
      const partitions = valueAt(metadata, 'topics.0.partitions') as Body[];
      if (valueAt(metadata, 'topics.0.errorCode') !== 0) return false;
      if (partitionCount !== null && partitions.length !== partitionCount) return false;
      const asked = partitions.map(({ partitionIndex }) => ({ partitionIndex, timestamp: -1 }));
      const offsets = await this.#ask({
        api: 'ListOffsets',
        version: 5,
        body: { replicaId: -1, topics: [{ name: topic, partitions: asked }] },
      });
      return (valueAt(offsets, 'topics.0.partitions') as Body[]).every(({ errorCode }) => errorCode === 0);
    });
  }

  async #untilGone(topic: string): Promise<void> {
    await this.#until(`${topic} is gone`, async () => {
      const metadata = await this.#ask({
        api: 'Metadata',
        version: 4,
        body: { topics: [{ name: topic }], allowAutoTopicCreation: false },
      });
      return valueAt(metadata, 'topics.0.errorCode') === 3;
    });
  }

  /**
   * The metadata log is ordered, so once a config change to an unused group is visible, all earlier changes are too. Changes can arrive in
   * one batch and become visible before they take effect. A second change becomes visible only after they have.
   */
  async #untilConfigsSeen(): Promise<void> {
    for (let change = 0; change < 2; change++) {
      await (this.#broker.isBefore4 ? this.#untilTopicChangeSeen() : this.#untilChangeSeen());
    }
  }

  /**
   * In ZooKeeper mode, DescribeConfigs shows a change before the broker has applied it. This waits for an effect instead: Fetch v4 fails
   * while the topic's codec is zstd.
   */
  async #untilTopicChangeSeen(): Promise<void> {
    const topic = `barrier-of-${this.#script.name}`;
    if (this.#barriers === 0) {
      await this.#ask(createTopic(topic));
      await this.#untilServed(topic, null);
    }
    const isZstd = this.#barriers++ % 2 === 0;
    const configs = [{ name: 'compression.type', value: isZstd ? 'zstd' : 'producer' }];
    await this.#ask({
      api: 'AlterConfigs',
      version: 1,
      body: { resources: [{ resourceType: 2, resourceName: topic, configs }] },
    });
    await this.#until('a change of configs is seen', async () => {
      const fetched = await this.#ask({
        api: 'Fetch',
        version: 4,
        body: fetching([reading(topic, '', { fetchOffset: 0 })]),
      });
      return (valueAt(fetched, 'responses.0.partitions.0.errorCode') !== 0) === isZstd;
    });
  }

  async #untilChangeSeen(): Promise<void> {
    const resource = { resourceType: 32, resourceName: `barrier-of-${this.#script.name}` };
    const value = String(45_000 + (this.#barriers++ % 15_000));
    const configs = [{ name: 'consumer.session.timeout.ms', configOperation: 0, value }];
    await this.#ask({ api: 'IncrementalAlterConfigs', version: 1, body: { resources: [{ ...resource, configs }] } });
    await this.#until('a change of configs is seen', async () => {
      const described = await this.#ask({
        api: 'DescribeConfigs',
        version: 4,
        body: { resources: [{ ...resource, configurationKeys: ['consumer.session.timeout.ms'] }] },
      });
      return valueAt(described, 'results.0.configs.0.value') === value;
    });
  }

  /** Returns the dynamic configs of this broker and the cluster-wide defaults, without the static ones from the properties file. */
  async #brokerSettings(): Promise<string> {
    const resources = ['', '1'].map((resourceName) => ({ resourceType: 4, resourceName, configurationKeys: null }));
    const described = await this.#ask({ api: 'DescribeConfigs', version: 4, body: { resources } });
    const settings = (described['results'] as Body[]).flatMap(({ resourceName, configs }) =>
      (configs as Body[])
        .filter(({ configSource }) => configSource === (resourceName === '' ? DYNAMIC_DEFAULT_BROKER : DYNAMIC_BROKER))
        .map(({ name, value }) => `${name}=${value} of '${resourceName}'`),
    );
    return `[${settings.sort().join(', ')}]`;
  }

  async #ask(request: RawRequest): Promise<Body> {
    const answer = await (await this.#connection({ connection: 'settling' })).send(request, PATIENCE_MS);
    if (answer.kind !== 'answer') throw new Error(`${this.#script.name}: ${request.api}: ${answer.kind}`);
    return answer.body;
  }

  async #until(what: string, holds: () => Promise<boolean>): Promise<void> {
    for (let tries = 0; tries < SETTLE_TRIES; tries++) {
      if (await holds()) return;
      await sleep(10);
    }
    throw new Error(`${this.#script.name}: timed out waiting until ${what}`);
  }
}

function textOf(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  return error.cause === undefined ? error.message : `${error.message} (${textOf(error.cause)})`;
}

function holds({ until }: RequestStep, answer: RawAnswer): boolean {
  return until === undefined || answer.kind !== 'answer' || valueAt(answer.body, until.path) === until.is;
}

/** Returns the first part of a response that has a non-zero error code, as JSON. */
function firstError(value: unknown): string | null {
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return null;
  for (const [key, inner] of Object.entries(value)) {
    if (key === 'errorCode' && inner !== 0) return JSON.stringify(value);
    const problem = firstError(inner);
    if (problem !== null) return problem;
  }
  return null;
}
