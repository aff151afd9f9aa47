/** The broker of the Kafka rows, with topics, groups and transactional ids for the inputs to name. */
import { setTimeout as sleep } from 'node:timers/promises';
import { type Body, RawConnection, versionsOf } from '../../../test/support/clients/raw-client.ts';
import type { BrokerSetup, CostBroker } from '../row.ts';

export const NAME_COUNT = 20;
export const PARTITION_COUNT = 10;

export const topicName = (index: number): string => `topic-${index % NAME_COUNT}`;
export const groupId = (index: number): string => `group-${index % NAME_COUNT}`;
export const transactionalId = (index: number): string => `transaction-${index % NAME_COUNT}`;
export const range = (count: number): number[] => Array.from({ length: count }, (_, index) => index);

export interface Facts {
  readonly clusterId: string;
  /** In the order of `topicName`. */
  readonly topicIds: readonly string[];
}

const facts = new Map<number, Facts>();

export const factsOf = (broker: CostBroker): Facts => facts.get(broker.port)!; // set by `fill`

const settings = {
  listeners: 'PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0',
  'auto.create.topics.enable': 'false',
  'offsets.topic.num.partitions': '2',
  'transaction.state.log.num.partitions': '2',
  'share.coordinator.state.topic.num.partitions': '2',
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:ANONYMOUS',
  'group.streams.topology.description.plugin.class':
    'org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin',
};

const overrides = (values: Readonly<Record<string, string>>): string[] =>
  Object.entries(values).flatMap(([name, value]) => ['--override', `${name}=${value}`]);

/** A broker whose clients have no permissions. */
export const lockedBroker: BrokerSetup = {
  args: overrides({ ...settings, 'super.users': 'User:admin', 'auto.create.topics.enable': 'true' }),
  async fill(broker) {
    facts.set(broker.port, { clusterId: '', topicIds: [] });
  },
};

export const kafkaBroker: BrokerSetup = {
  args: [
    ...overrides(settings),
    ...range(NAME_COUNT).flatMap((index) => ['--topic', `${topicName(index)}:${PARTITION_COUNT}`]),
    // Client telemetry is served only with a metrics port.
    ...['--metrics-port', '0'],
  ],
  async fill(broker) {
    const connection = await RawConnection.open(broker);
    const topics = range(NAME_COUNT).map((index) => ({ name: topicName(index) }));
    const metadata = await ask(connection, 'Metadata', { topics });
    const ids = new Map(listOf(metadata, 'topics').map((topic) => [topic['name'], String(topic['topicId'])]));
    const topicIds = topics.map(({ name }) => ids.get(name)!);
    facts.set(broker.port, { clusterId: String(metadata['clusterId']), topicIds });
    for (const [keyType, key] of ['group', 'transaction', `group:${topicIds[0]}:0`].entries()) {
      await askUntilServed(connection, 'FindCoordinator', { keyType, coordinatorKeys: [key] });
    }
    const partitions = range(PARTITION_COUNT).map((partitionIndex) => ({ partitionIndex }));
    for (const index of range(NAME_COUNT)) {
      const offsets = [{ topicId: topicIds[0], partitions }];
      await askUntilServed(connection, 'OffsetCommit', { groupId: groupId(index), topics: offsets });
      await initProducer(connection, transactionalId(index));
    }
    connection.close();
  },
};

export function controllerPortOf(broker: CostBroker): number {
  const ports = /listens on +(.*)/.exec(broker.output())![1]!.matchAll(/:(\d+)/g);
  return [...ports].map(([, port]) => Number(port)).find((port) => port !== broker.port)!;
}

export const listOf = (body: Body, field: string): readonly Body[] => body[field] as Body[]; // as the schema says

/** Returns the distinct values of the fields with this name, at any depth of a response. */
export function valuesOf(value: unknown, name: RegExp, found = new Set<unknown>()): Set<unknown> {
  if (Array.isArray(value)) for (const element of value) valuesOf(element, name, found);
  else if (typeof value === 'object' && value !== null && !Buffer.isBuffer(value)) {
    for (const [key, field] of Object.entries(value)) {
      if (name.test(key)) found.add(field);
      else valuesOf(field, name, found);
    }
  }
  return found;
}

/** Sends a request in the newest version. */
export async function ask(connection: RawConnection, api: string, body: Body): Promise<Body> {
  const answer = await connection.send({ api, version: versionsOf(api).at(-1)!, body });
  if (answer.kind !== 'answer') throw new Error(`${api} got no response: ${answer.kind}`);
  return answer.body;
}

const ATTEMPTS_MAX = 500;

/** Repeats a request while it fails, as it does while a coordinator is loading. */
export async function askUntilServed(connection: RawConnection, api: string, body: Body): Promise<Body> {
  for (let attempt = 1; ; attempt++) {
    const response = await ask(connection, api, body);
    const errors = [...valuesOf(response, /^errorCode$/)].filter((code) => code !== 0);
    if (errors.length === 0) return response;
    if (attempt === ATTEMPTS_MAX) throw new Error(`${api} keeps failing: ${JSON.stringify(response)}`);
    await sleep(20);
  }
}

export async function initProducer(connection: RawConnection, id: string): Promise<Body> {
  const request = { transactionalId: id, transactionTimeoutMs: 600_000 };
  const { producerId, producerEpoch } = await askUntilServed(connection, 'InitProducerId', request);
  return { transactionalId: id, producerId, producerEpoch };
}
