/** Recognizes a client's library. The result selects the words of advice and some rules of `explain`, but never decides a verdict of `ottla check`. */
import type { Read } from '../../../apis/evidence/fetch-notes.ts';
import type { MemberNote } from '../../../apis/evidence/group-notes.ts';
import { rewindsWholeRequest } from '../../../base/client-traits.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../wire/schema/describe-groups.ts';
import { unlessUnreachable } from '../../client/request-errors.ts';
import type { Session } from '../session.ts';

export interface ClientIdentity {
  readonly clientId: string;
  /** The name from ApiVersions (KIP-511), which kafkajs and kafka-go do not send. */
  readonly softwareName?: string | null | undefined;
  /** The assignor of its group, which reveals kafkajs under any client ID. */
  readonly assignor?: string | null | undefined;
  readonly produceVersion?: number;
  readonly fetchedLikeKafkaGo?: boolean;
}

/** `java` includes Spring Kafka, which a broker cannot tell from it. `confluent-kafka` is the Python package. */
export type Library =
  | 'kafkajs'
  | 'nestjs'
  | 'possibly-nestjs'
  | 'java'
  | 'streams'
  | 'confluent-kafka'
  | 'confluent-javascript'
  | 'librdkafka'
  | 'aiokafka'
  | 'kafka-python'
  | 'platformatic'
  | 'ottla'
  | 'sarama'
  | 'franz-go'
  | 'kafka-go'
  | 'possibly-kafkajs'
  | 'unnamed'
  | 'other';

const SOFTWARE_NAMES: readonly (readonly [RegExp, Library])[] = [
  [/^apache-kafka-java$/, 'java'],
  [/^confluent-kafka-python$/, 'confluent-kafka'],
  [/^confluent-kafka-javascript$/, 'confluent-javascript'],
  [/rdkafka|^confluent-kafka-/, 'librdkafka'],
  [/^aiokafka/, 'aiokafka'],
  [/^sarama$/, 'sarama'],
  [/^kgo$/, 'franz-go'],
  [/^kafka-python/, 'kafka-python'],
  [/platformatic/, 'platformatic'],
  [/^ottla$/, 'ottla'],
];

const DEFAULT_CLIENT_IDS: readonly (readonly [RegExp, Library])[] = [
  [/^nestjs-consumer/, 'nestjs'],
  [/^kafkajs$/, 'kafkajs'],
  [/^aiokafka-/, 'aiokafka'],
  [/^kafka-python/, 'kafka-python'],
  [/^sarama$/, 'sarama'],
  [/segmentio\/kafka-go/, 'kafka-go'],
];

/** Returns null unless one of the groups is a stable classic group. Only its coordinator names the assignor. */
export async function assignorOf({ client, cluster }: Session, groups: readonly string[]): Promise<string | null> {
  const exchange = { request: describeGroupsRequest, response: describeGroupsResponse };
  const responses = await Promise.all(
    cluster.brokerIds().map((nodeId) => client.send(nodeId, exchange, { body: { groups } }).catch(unlessUnreachable)),
  );
  return (
    responses.flatMap((response) => response?.body.groups ?? []).find(({ protocolData }) => protocolData)
      ?.protocolData ?? null
  );
}

export function libraryOf({
  clientId,
  softwareName,
  assignor,
  produceVersion = -1,
  fetchedLikeKafkaGo,
}: ClientIdentity): Library {
  // Faust runs on aiokafka, but has settings of its own.
  if (clientId.startsWith('faust-')) return 'other';
  if (softwareName && softwareName !== 'unknown') {
    const library = SOFTWARE_NAMES.find(([pattern]) => pattern.test(softwareName))?.[1] ?? 'other';
    return library === 'java' && clientId.includes('-StreamThread-') ? 'streams' : library;
  }
  const byDefaultId = DEFAULT_CLIENT_IDS.find(([pattern]) => pattern.test(clientId))?.[1];
  if (byDefaultId !== undefined) return byDefaultId;
  if (fetchedLikeKafkaGo === true) return 'kafka-go';
  // NestJS appends this suffix to the client ID of a microservice.
  if (assignor === 'RoundRobinAssigner') return clientId.endsWith('-server') ? 'possibly-nestjs' : 'kafkajs';
  // The Writer of kafka-go has no name and no default client ID, but it sends a later version than kafkajs.
  return rewindsWholeRequest(produceVersion) ? 'possibly-kafkajs' : 'unnamed';
}

/**
 * By default, @platformatic/kafka starts at the end without looking up its group's offsets, and it reports its name on only
 * one connection. With any other known library, a missing lookup means that the application has chosen an offset itself.
 */
export function mayIgnoreOffsets(library: Library): boolean {
  return ['platformatic', 'possibly-kafkajs', 'unnamed', 'other'].includes(library);
}

/** Some libraries report their name on only one of their connections, so this looks at the member and at its fetches. */
export function consumerLibrary(member: MemberNote | undefined, read: Read | undefined): Library {
  const client = member?.client.softwareName === 'unknown' ? (read ?? member).client : (member ?? read)?.client;
  if (client === undefined) return 'other';
  const library = libraryOf({
    ...client,
    assignor: member?.assignor,
    fetchedLikeKafkaGo: read?.fetchedLikeKafkaGo === true,
  });
  return library === 'possibly-nestjs' ? 'kafkajs' : library;
}
