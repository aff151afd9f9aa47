/**
 * Recognizes client libraries by their requests. A caller asks for the trait that it depends on, and compares no name or
 * version itself.
 *
 * Most libraries report a software name (KIP-511). kafkajs, kafka-go and aiokafka do not, and an application can choose
 * any client ID, so they are recognized by their API versions. A trait that protects a client may hold for other
 * libraries too, because only a missed client is harmed.
 */

/** The software name of Ottla's brokers and commands. */
export const OWN_SOFTWARE_NAME = 'ottla';
/** The client ID of the requests that a command sends for its own information, which must not use up a test's fault. */
export const LOOKUP_CLIENT_ID = 'ottla-lookup';

/** The highest versions that these libraries send. kafka-go's Writer and Reader have separate protocol code. */
const KAFKAJS = { produce: 7, fetch: 11, metadata: 6, joinGroup: 5 } as const;
const KAFKA_GO = { apiVersions: 0, writerMetadata: 8, readerMetadata: 6, readerFetch: 10 } as const;

/** The part of a request's context that reveals its library. A parameter's name says which API it must belong to. */
export interface ClientRequest {
  readonly apiVersion: number;
  readonly connection: { readonly clientSoftwareName: string };
}

/** ApiVersions lists this feature only to Ottla's own clients, so that a command sends no HTTP to Apache Kafka. */
export const REGISTRY_FEATURE = 'ottla.schema.registry';
/** Every Ottla broker lists this feature to those clients. */
export const OTTLA_FEATURE = 'ottla.broker';

/** Whether the client is one of Ottla's brokers or commands. */
export function isOwnClient(softwareName: string | null): boolean {
  return softwareName === OWN_SOFTWARE_NAME;
}

export function isOttlaBroker(softwareName: string, clientId: string | null): boolean {
  return isOwnClient(softwareName) && /^(replica|broker|testkit)-\d+$/.test(clientId ?? '');
}

/** Whether the client may be kafkajs, which rewinds the sequence numbers of the whole request after an error. */
export function rewindsWholeRequest(produceVersion: number): boolean {
  return produceVersion <= KAFKAJS.produce;
}

/**
 * Whether the client's own retry of a rejected batch harms the records in a way that a broker cannot prevent:
 *
 * - The clients that report a software name pipeline their batches. Without idempotence, librdkafka then reorders them.
 * - kafkajs loses or duplicates records if only a part of a send() fails, and another part may go to another broker.
 *   Unlike kafka-go and aiokafka, it leaves the leader epoch of a batch at 0.
 */
export function retriesUnsafely(
  produce: ClientRequest,
  batch: { readonly isIdempotent: boolean; readonly leaderEpoch: number },
): boolean {
  if (!isUnnamed(produce)) return !batch.isIdempotent;
  return rewindsWholeRequest(produce.apiVersion) && batch.leaderEpoch === 0;
}

/** kafkajs caches a topic's partitions, and drops the records for any other partition without an error. */
export function dropsUnlistedPartitions(metadata: ClientRequest): boolean {
  return isUnnamed(metadata) && metadata.apiVersion === KAFKAJS.metadata;
}

/**
 * Whether the library lets an application send a single fetch. kafka-go even reports an empty response as a timeout. Its
 * `Conn` and `Reader` are recognized by their version of Fetch, and its `Client` by its session ID.
 */
export function exposesFetches(fetch: ClientRequest, sessionId: number): boolean {
  if (isUnnamed(fetch)) return fetch.apiVersion === KAFKA_GO.readerFetch || sessionId === -1;
  const name = fetch.connection.clientSoftwareName;
  return name === 'sarama' || name === 'kgo';
}

/**
 * Whether a response with only an empty batch goes wrong for the client, but one with a transaction marker does not.
 * kafkajs keeps its position. librdkafka doubles its fetch size each time, and then reports a record that is too large.
 * Other clients get no marker, because kafka-go and older releases of kafka-python deliver it as a record.
 */
export function misreadsEmptyBatches(fetch: ClientRequest): boolean {
  return isUnnamed(fetch) ? fetch.apiVersion === KAFKAJS.fetch : isLibrdkafka(fetch.connection.clientSoftwareName);
}

/** sarama compares a committed offset with the log's start, and resets it without a fetch if it is lower. */
export function checksCommittedOffsets(softwareName: string): boolean {
  return softwareName === 'sarama';
}

/** librdkafka leaves a missing topic out of the subscription in its JoinGroup request. */
export function omitsMissingTopics(softwareName: string): boolean {
  return isLibrdkafka(softwareName);
}

/**
 * If a record times out, librdkafka's idempotent producer sends its later batches again in a new epoch. A broker cannot
 * recognize those as duplicates.
 */
export function resendsInNewEpoch(softwareName: string, batch: { readonly isIdempotent: boolean }): boolean {
  return batch.isIdempotent && isLibrdkafka(softwareName);
}

/** The libraries with a call that gives up when Metadata reports an error for a topic that is being created. */
export type NonRetryingLibrary = 'kafkajs' | 'kafka-go-writer' | 'kafka-go-reader';

/** `earlier` describes the connection: the result of `opensLikeKafkaGo`, and whether it has sent JoinGroup. */
export function nonRetryingLibraryOf(
  metadata: ClientRequest,
  earlier: { readonly openedLikeKafkaGo: boolean; readonly hasJoined: boolean },
): NonRetryingLibrary | null {
  if (!isUnnamed(metadata)) return null;
  const { apiVersion } = metadata;
  if (!earlier.openedLikeKafkaGo) return apiVersion === KAFKAJS.metadata ? 'kafkajs' : null;
  if (apiVersion === KAFKA_GO.writerMetadata) return 'kafka-go-writer';
  // DialLeader sends the same request as a group's leader, but retries it.
  return apiVersion === KAFKA_GO.readerMetadata && earlier.hasJoined ? 'kafka-go-reader' : null;
}

export function opensLikeKafkaGo(apiVersions: ClientRequest): boolean {
  return apiVersions.apiVersion === KAFKA_GO.apiVersions;
}

export function joinsLikeKafkajs(joinGroup: ClientRequest): boolean {
  return isUnnamed(joinGroup) && joinGroup.apiVersion === KAFKAJS.joinGroup;
}

/** kafka-go's Reader sets the same size limit for the response and for its only partition. */
export function fetchesLikeKafkaGo(fetch: Pick<ClientRequest, 'apiVersion'>, hasEqualSizeLimits: boolean): boolean {
  return fetch.apiVersion === KAFKA_GO.readerFetch && hasEqualSizeLimits;
}

function isLibrdkafka(softwareName: string): boolean {
  return /rdkafka|confluent/i.test(softwareName);
}

function isUnnamed({ connection }: ClientRequest): boolean {
  return connection.clientSoftwareName === 'unknown';
}
