/** Opens the records that `ottla consume` reads, with or without a group. */

import { setMaxListeners } from 'node:events';
import { counted, quoted } from '../../../base/phrases.ts';
import { ottlaClient, wording } from '../../../base/suggestion.ts';
import type { Endpoint } from '../../../config/listeners.ts';
import { committedOffsets } from '../../../toolkit/client/admin/committed-offsets.ts';
import type { ClientSession } from '../../../toolkit/client/client-session.ts';
import { GroupConsumer, type GroupOptions } from '../../../toolkit/client/consumer/group-consumer.ts';
import type { RecordSource } from '../../../toolkit/client/consumer/record-source.ts';
import { type ReadLimits, type TopicStart, TopicsReader } from '../../../toolkit/client/consumer/topics-reader.ts';
import { listed, partitionName } from '../../../toolkit/client/phrases.ts';
import type { Isolation } from '../../../toolkit/client/records/partition-requests.ts';
import type { ReadOptions } from '../../../toolkit/client/records/reader.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { SocketBrokers } from '../connection/socket-brokers.ts';
import type { Context } from '../context.ts';
import type { Output } from '../output/output.ts';
import { offsetsOfLast } from './last-records.ts';

export interface SourceFlags {
  fromBeginning?: boolean;
  offset?: number;
  last?: number;
  since?: number;
  until?: number;
  untilEnd?: boolean;
  partition?: number[];
  isolation?: Isolation;
  group?: string;
}

export interface OpenSource {
  readonly source: RecordSource;
  /** Whether the source starts after existing records only because no start was given. */
  readonly skipsRecords: boolean;
  close(): Promise<void>;
}

export async function openSource(context: Context, topics: readonly string[], flags: SourceFlags): Promise<OpenSource> {
  const { session, output } = context;
  const { group, isolation, since, until, untilEnd } = flags;
  // A group would commit the records that a time range omits.
  const selection =
    group === undefined ? { sinceMs: since, describesBatches: until !== undefined } : { stopsAtLater: true };
  const limits: ReadLimits = { isolation, follow: untilEnd !== true, untilMs: until, ...selection };
  const hasOffsets = group !== undefined && (await hasCommitted(session, group));
  const starts: TopicStart[] = [];
  for (const topic of topics) {
    const from = await startOf(session, topic, flags);
    // A commit would pass the older records of a partition that the group has yet to read.
    starts.push({ topic, partitions: flags.partition, from: from === 'latest' && hasOffsets ? 'earliest' : from });
  }
  const source = await TopicsReader.open(session, starts, limits);
  const startsAtEnd = starts[0]!.from === 'latest';
  if (group !== undefined) {
    return joinGroup(
      context,
      { group, topics, limits, starts: source.offsets, commitsStarts: !hasOffsets },
      startsAtEnd,
    );
  }
  const skipsRecords = startsAtEnd && source.offsets.some(({ offset }) => offset > 0);
  if (!source.isDone && source.progress.remaining === 0) {
    output.hint(
      `Waiting for new records.${skipsRecords ? ' Use --from-beginning to see the existing ones.' : ''} Press Ctrl-C to stop.`,
    );
  }
  return { source, skipsRecords, close: async () => undefined };
}

async function hasCommitted({ client }: ClientSession, id: string): Promise<boolean> {
  const read = async () => committedOffsets({ client, id, coordinator: await client.coordinator('group', id) });
  return (await client.retrying(read)).length > 0;
}

async function startOf(session: ClientSession, topic: string, flags: SourceFlags): Promise<ReadOptions['from']> {
  const { fromBeginning, offset, last, since, until, untilEnd, partition: partitions, isolation } = flags;
  if (offset !== undefined) return { offset };
  if (since !== undefined) return { timestamp: since };
  if (last === undefined)
    return fromBeginning === true || untilEnd === true || until !== undefined ? 'earliest' : 'latest';
  return { offsets: await offsetsOfLast(session, { topic, partitions, isolation }, last) };
}

type Membership = Omit<GroupOptions, 'coordination' | 'onAssigned'>;

async function joinGroup(context: Context, membership: Membership, startsAtEnd: boolean): Promise<OpenSource> {
  const { session, output } = context;
  // The member must outlive the broker whose address the user gave.
  const { brokers } = await session.client.retrying(() => session.client.metadata([]));
  const addresses = [...context.bootstrap, ...brokers];
  const fetching = connect(context, addresses);
  output.hint(`Joining group ${quoted(membership.group)}. Press Ctrl-C to stop.`);
  const source = new GroupConsumer(
    { ...session, client: fetching.client },
    {
      ...membership,
      limits: {
        ...membership.limits,
        onDeleted(topic, { partition, offset, endOffset }) {
          const place = `${counted(endOffset - offset, 'offset')} of ${partitionName({ topic, partition })}`;
          output.warn(`The group skips records that were deleted unread: ${place} from offset ${offset}.`);
        },
      },
      coordination: connect(context, addresses),
      onAssigned: assignmentReporter(output, membership, startsAtEnd),
    },
  );
  return { source, skipsRecords: false, close: () => source.close().finally(fetching.close) };
}

function assignmentReporter(output: Output, { group }: Membership, startsAtEnd: boolean): GroupOptions['onAssigned'] {
  return (positions) => {
    if (positions.length === 0) return output.warn(`group ${quoted(group)} has assigned no partitions to this member.`);
    output.hint(`Reading ${listed(positions, (each) => `${partitionName(each)} from offset ${each.offset}`)}.`);
    if (startsAtEnd && positions.some(({ offset, committedOffset }) => committedOffset === undefined && offset > 0)) {
      output.hint(
        wording`The group had no offsets, so it starts after the existing records. "${ottlaClient('groups', 'seek')}" moves it back.`,
      );
    }
  };
}

/** Opens connections apart from the command's own. */
export function connect(
  { session, properties }: Pick<Context, 'properties'> & { readonly session: ClientSession },
  bootstrap: readonly Endpoint[],
  clientId = 'ottla-consume',
): GroupOptions['coordination'] {
  const closed = new AbortController();
  setMaxListeners(0, closed.signal);
  // The command's own connections have proved the settings, so a failure is worth a retry.
  const brokers = new SocketBrokers({ bootstrap, properties, clientId, onFatal: () => undefined });
  return {
    client: session.client.with({ signal: closed.signal, brokers }),
    close(): void {
      closed.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The command has ended.'));
      brokers.close();
    },
  };
}
