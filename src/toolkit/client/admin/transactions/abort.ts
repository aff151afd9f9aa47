/** Aborts a transaction through its coordinator, or a hanging one with a marker of its own. */
import { quoted } from '../../../../base/phrases.ts';
import { errorName } from '../../../../wire/errors.ts';
import { initProducerIdRequest, initProducerIdResponse } from '../../../../wire/schema/init-producer-id.ts';
import { writeTxnMarkersRequest, writeTxnMarkersResponse } from '../../../../wire/schema/write-txn-markers.ts';
import { TestkitError } from '../../../public/errors.ts';
import type { TransactionTarget } from '../../../public/transactions.ts';
import { suggestion } from '../../checked-input.ts';
import type { ClientSession } from '../../client-session.ts';
import type { ClusterClient } from '../../cluster-client.ts';
import { chosenPartitions } from '../../log-offsets.ts';
import { listed, partitionName } from '../../phrases.ts';
import { assertSuccess, partitionError } from '../../request-errors.ts';
import {
  type CoordinatedTransaction,
  coordinatedTransactions,
  describeTransactions,
  OPEN_STATES,
  STATE_TOPIC,
} from './coordinators.ts';
import { type Diagnosis, diagnose } from './hanging.ts';
import { transactionsIn } from './partition-transactions.ts';

export type TransactionPosition = Extract<TransactionTarget, { topic: string }>;

export async function abortTransaction(
  { client }: ClientSession,
  { transactionalId, topic, partition, startOffset }: Partial<TransactionPosition & { transactionalId: string }>,
): Promise<null> {
  const isComplete = topic !== undefined && partition !== undefined && startOffset !== undefined;
  if (!isComplete && (transactionalId === undefined || (topic ?? partition ?? startOffset) !== undefined)) {
    const message =
      'Give either transactionalId, or the topic, partition and startOffset of a transaction, or all four.';
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
  }
  const position = isComplete ? { topic, partition, startOffset } : null;
  if (transactionalId === undefined) await abortHanging(client, position!);
  else {
    await client.retrying(() => assertOngoing(client, transactionalId, position));
    await fenceProducer(client, transactionalId);
  }
  return null;
}

/** A position tells the transaction that the caller has seen from its producer's next one. */
async function assertOngoing(client: ClusterClient, id: string, position: TransactionPosition | null): Promise<void> {
  const open =
    position &&
    (await transactionsIn(client, chosenPartitions(await client.topic(position.topic), position.partition)));
  const { transactionState, producerId } = await transactionOf(client, id);
  const isSame = open?.some((each) => each.startOffset === position!.startOffset && each.producerId === producerId);
  if (transactionState === 'Ongoing' && isSame !== false) return;
  const message = `The transaction of ${quoted(id)} has already ended, so nothing was aborted, and its producer is not fenced.`;
  throw new TestkitError('OTTLA_NOT_FOUND', message);
}

/** Returns the coordinator's state of an ID, which need not have an open transaction. */
export async function transactionOf(client: ClusterClient, id: string): Promise<CoordinatedTransaction> {
  // Looking for the coordinator would create the state topic, without which no ID exists.
  if (!(await client.lacksInternalTopic(STATE_TOPIC))) {
    const [found] = await describeTransactions(client, await client.coordinator('transaction', id), [id]);
    if (found !== undefined) return found;
  }
  const open = await coordinatedTransactions(client, { stateFilters: OPEN_STATES });
  const ids = open.map(({ transactionalId }) => transactionalId);
  throw new TestkitError('OTTLA_NOT_FOUND', `There is no transactional ID ${quoted(id)}.${suggestion(id, ids)}`, {
    kafkaError: 'TRANSACTIONAL_ID_NOT_FOUND',
  });
}

/** Rejects unless the transaction hangs. A marker in one partition would break the atomicity of any other transaction. */
export async function hangingAt(client: ClusterClient, position: TransactionPosition): Promise<Diagnosis> {
  const open = await transactionsIn(client, chosenPartitions(await client.topic(position.topic), position.partition));
  const matching = open.filter(({ startOffset }) => startOffset === position.startOffset);
  const [found] = await diagnose(client, matching);
  if (found?.verdict === 'hanging') return found;
  const place = `offset ${position.startOffset} of ${partitionName(position)}`;
  if (found === undefined || found.verdict === 'ended') {
    const others = open.filter((each) => !matching.includes(each));
    const hint =
      others.length === 0 ? '' : ` Open transactions start at ${listed(others, (each) => String(each.startOffset))}.`;
    throw new TestkitError('OTTLA_NOT_FOUND', `No open transaction starts at ${place}.${hint}`);
  }
  if (found.verdict === 'coordinated') {
    const message = `The transaction at ${place} is not hanging. Abort it by its transactional ID, ${quoted(found.transactionalId!)}.`;
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', message);
  }
  throw new TestkitError(
    'OTTLA_REQUEST_FAILED',
    `Could not verify that the transaction at ${place} is hanging. That needs every transaction coordinator to be up, ` +
      `and the Describe permission on the cluster, on topic ${STATE_TOPIC} and on every transactional ID.`,
  );
}

/** Takes the ID over as a new producer would, like Java's Admin.forceTerminateTransaction. */
export async function fenceProducer(client: ClusterClient, transactionalId: string): Promise<void> {
  // InitProducerId would create an ID that does not exist.
  const { transactionTimeoutMs } = await client.retrying(() => transactionOf(client, transactionalId));
  // The response is CONCURRENT_TRANSACTIONS until all markers are written.
  await client.retrying(async () => {
    const { body } = await client.send(
      await client.coordinator('transaction', transactionalId),
      { request: initProducerIdRequest, response: initProducerIdResponse },
      { body: { transactionalId, transactionTimeoutMs } },
    );
    if (errorName(body.errorCode) === 'CONCURRENT_TRANSACTIONS' && (await awaitsLeader(client, transactionalId)))
      return;
    assertSuccess(`abort the transaction of ${quoted(transactionalId)}`, body);
  });
}

/** Whether an abort is decided, but lacks its marker in a partition that has no leader. */
async function awaitsLeader(client: ClusterClient, transactionalId: string): Promise<boolean> {
  const { transactionState, topics } = await transactionOf(client, transactionalId);
  if (transactionState !== 'PrepareAbort') return false;
  const pending = new Map(topics.map(({ topic, partitions }) => [topic, partitions]));
  return (await client.metadata([...pending.keys()])).topics.some(({ name, partitions }) =>
    partitions.some(({ partitionIndex, leaderId }) => leaderId < 0 && pending.get(name!)?.includes(partitionIndex)),
  );
}

function abortHanging(client: ClusterClient, position: TransactionPosition): Promise<void> {
  let mayBeAborted = false;
  return client.retrying(async () => {
    const found = await hangingAt(client, position).catch((error: unknown) => {
      if (mayBeAborted && error instanceof TestkitError && error.code === 'OTTLA_NOT_FOUND') return null;
      throw error;
    });
    if (found === null) return;
    mayBeAborted = true;
    const marker = {
      producerId: found.producerId,
      producerEpoch: found.producerEpoch,
      transactionResult: false,
      topics: [{ name: found.topic, partitionIndexes: [found.partition] }],
      // The epoch is -1 if the partition has no marker of this producer yet.
      coordinatorEpoch: Math.max(0, found.coordinatorEpoch),
    };
    const exchange = { request: writeTxnMarkersRequest, response: writeTxnMarkersResponse };
    const { body } = await client.send(found.leader, exchange, { body: { markers: [marker] } });
    const { errorCode } = body.markers[0]!.topics[0]!.partitions[0]!;
    if (errorCode !== 0) throw partitionError(`abort the transaction in ${partitionName(found)}`, errorName(errorCode));
  });
}
