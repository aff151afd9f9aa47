/** Turns a request and its response into facts about offsets. It reads only the headers of batches. */
import * as header from '../../../wire/records/record-batch.ts';
import { batches } from '../../../wire/records/records.ts';
import type { EndTxnRequest, EndTxnResponse } from '../../../wire/schema/end-txn.ts';
import type { FetchRequest, FetchResponse } from '../../../wire/schema/fetch.ts';
import type { OffsetCommitRequest, OffsetCommitResponse } from '../../../wire/schema/offset-commit.ts';
import type { ProduceRequest, ProduceResponse } from '../../../wire/schema/produce.ts';
import type { ShareFetchRequest, ShareFetchResponse } from '../../../wire/schema/share-fetch.ts';
import type { TxnOffsetCommitRequest } from '../../../wire/schema/txn-offset-commit.ts';

export interface Fact {
  readonly action: 'fetch' | 'write' | 'commit' | 'commit-transaction' | 'abort-transaction';
  /** A commit covers all offsets below the committed one. The end of a transaction has no range. */
  readonly range?: { readonly partitionKey: string; readonly startOffset: number; readonly endOffset: number };
  readonly group?: string | undefined;
  readonly transaction?: Transaction | undefined;
  readonly errorCode?: number;
  readonly isIdempotent?: boolean;
}

export interface Transaction {
  readonly transactionalId: string;
  readonly producerId: number;
  readonly producerEpoch: number;
}

/** Depending on its API and version, a message names a topic in one of these fields. */
export interface TopicFields {
  readonly name?: string;
  readonly topic?: string;
  readonly topicId?: string;
}

type KeyOf = (topic: TopicFields, partition: number) => string;

export function factsOf(api: string, request: object, response: object, keyOf: KeyOf): Iterable<Fact> {
  switch (api) {
    case 'FetchRequest':
      return fetches(request as FetchRequest, response as FetchResponse, keyOf);
    case 'ShareFetchRequest':
      return acquisitions(request as ShareFetchRequest, response as ShareFetchResponse, keyOf);
    case 'ProduceRequest':
      return writes(request as ProduceRequest, response as ProduceResponse, keyOf);
    case 'OffsetCommitRequest':
    case 'TxnOffsetCommitRequest':
      return commits(request as OffsetCommitRequest, response as OffsetCommitResponse, keyOf);
    case 'EndTxnRequest':
      return ends(request as EndTxnRequest, response as EndTxnResponse);
    default:
      return [];
  }
}

// A handler omits the fields that have their default, so the functions below supply those defaults.

function* fetches(request: FetchRequest, { responses = [] }: FetchResponse, keyOf: KeyOf): Iterable<Fact> {
  const fetchOffsets = new Map(
    request.topics.flatMap((topic) => topic.partitions.map((each) => [keyOf(topic, each.partition), each.fetchOffset])),
  );
  for (const topic of responses) {
    for (const { partitionIndex, records } of topic.partitions) {
      if (!hasBatch(records)) continue;
      const partitionKey = keyOf(topic, partitionIndex);
      // A consumer skips the part of the first batch that is below its offset.
      const startOffset = fetchOffsets.get(partitionKey) ?? header.baseOffset(records, 0);
      let endOffset = startOffset;
      for (const { position } of batches(records)) endOffset = header.nextOffset(records, position);
      yield { action: 'fetch', range: { partitionKey, startOffset, endOffset } };
    }
  }
}

function* acquisitions({ groupId }: ShareFetchRequest, response: ShareFetchResponse, keyOf: KeyOf): Iterable<Fact> {
  for (const topic of response.responses ?? []) {
    for (const { partitionIndex, acquiredRecords = [] } of topic.partitions) {
      for (const { firstOffset: startOffset, lastOffset } of acquiredRecords) {
        const range = { partitionKey: keyOf(topic, partitionIndex), startOffset, endOffset: lastOffset + 1 };
        yield { action: 'fetch', range, group: groupId ?? undefined };
      }
    }
  }
}

function* writes(request: ProduceRequest, { responses = [] }: ProduceResponse, keyOf: KeyOf): Iterable<Fact> {
  const { transactionalId, topicData } = request;
  const sent = new Map(
    topicData.flatMap((topic) => topic.partitionData.map(({ index, records }) => [keyOf(topic, index), records])),
  );
  for (const topic of responses) {
    for (const { index, errorCode = 0, baseOffset: startOffset } of topic.partitionResponses) {
      const partitionKey = keyOf(topic, index);
      const records = sent.get(partitionKey);
      if (errorCode !== 0 || !hasBatch(records)) continue;
      const [producerId, producerEpoch] = [header.producerId(records, 0), header.producerEpoch(records, 0)];
      yield {
        action: 'write',
        range: { partitionKey, startOffset, endOffset: startOffset + header.recordCount(records, 0) },
        transaction: transactionalId ? { transactionalId, producerId, producerEpoch } : undefined,
        isIdempotent: producerId >= 0,
      };
    }
  }
}

function* commits(
  request: OffsetCommitRequest | TxnOffsetCommitRequest,
  { topics = [] }: OffsetCommitResponse,
  keyOf: KeyOf,
): Iterable<Fact> {
  const transaction = 'transactionalId' in request ? transactionOf(request) : undefined;
  const offsets = new Map(
    request.topics.flatMap((topic) =>
      topic.partitions.map((each) => [keyOf(topic, each.partitionIndex), Number(each.committedOffset)]),
    ),
  );
  for (const topic of topics) {
    for (const { partitionIndex, errorCode = 0 } of topic.partitions) {
      const partitionKey = keyOf(topic, partitionIndex);
      const range = { partitionKey, startOffset: 0, endOffset: offsets.get(partitionKey) ?? 0 };
      yield { action: 'commit', range, group: request.groupId, transaction, errorCode };
    }
  }
}

function ends(request: EndTxnRequest, { errorCode = 0 }: EndTxnResponse): Fact[] {
  const action = request.committed ? 'commit-transaction' : 'abort-transaction';
  return errorCode === 0 ? [{ action, transaction: transactionOf(request) }] : [];
}

function transactionOf({ transactionalId, producerId, producerEpoch }: Transaction): Transaction {
  return { transactionalId, producerId, producerEpoch };
}

/** The messages of old clients have no batch header. */
function hasBatch(records: Buffer | null | undefined): records is Buffer {
  return (
    !!records && records.length >= header.RECORD_BATCH_OVERHEAD && header.magic(records, 0) === header.CURRENT_MAGIC
  );
}
