import * as v from 'valibot';
import { effectiveTopicConfigs } from '../../../config/topic-config.ts';
import { browseRecords, exportRecords, RECORD_BYTES_MAX, readRecord, tailRecords } from '../../client/browse/pages.ts';
import { topicStatistics } from '../../client/browse/topic-statistics.ts';
import { integer } from '../../client/checked-input.ts';
import { PARTITION_MAX } from '../../client/records/encoded-record.ts';
import { expression, filterField, flag, optional, searchField, topicField } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';
import { encodingField } from '../records/operations.ts';
import { decodeField } from '../schemas/operations.ts';
import type { Session } from '../session.ts';
import { lastWrites } from './last-writes.ts';

const CLEANUP_POLICY = 'cleanup.policy';
const LIMIT_MAX = 500;
const COLUMNS_MAX = 10;

const addressFields = () => ({ partition: integer(0, PARTITION_MAX), offset: integer(0) });

const filterFields = () => ({
  topic: topicField(),
  partition: optional(integer(0, PARTITION_MAX), 'Reads only this partition.'),
  search: searchField(),
  filter: filterField(),
  limit: optional(integer(1, LIMIT_MAX), 'The most records to return. Defaults to 50.'),
  decode: decodeField(),
});

const columnsField = () =>
  optional(
    v.pipe(
      v.array(expression(), 'must be a list of expressions'),
      v.maxLength(COLUMNS_MAX, `must have at most ${COLUMNS_MAX} items`),
    ),
    'CEL expressions, such as value.customer.name, whose results are returned with each record.',
  );

const formatTimesField = () =>
  optional(
    flag(),
    "With decode, shows Avro's dates and times as ISO 8601 text. A filter and a search still see their numbers.",
  );

const pageFields = () => ({
  ...filterFields(),
  order: optional(v.picklist(['newest', 'oldest']), 'The records that come first. Defaults to newest.'),
  cursor: optional(v.string('must be the cursor of a page'), 'Continues after the page that had this cursor.'),
  offset: optional(integer(0), 'Starts with the record at this offset.'),
  timestamp: optional(
    integer(0, Number.MAX_SAFE_INTEGER - 1),
    'Selects the records up to this time, or with order oldest those from this time on.',
  ),
});

export const browseOperations = {
  browseRecords: {
    input: () => v.strictObject({ ...pageFields(), columns: columnsField(), formatTimes: formatTimesField() }),
    run: browseRecords,
  },
  exportRecords: {
    input: () => v.strictObject({ ...pageFields(), encoding: encodingField() }),
    run: exportRecords,
  },
  tailRecords: {
    input: () =>
      v.strictObject({
        ...filterFields(),
        columns: columnsField(),
        formatTimes: formatTimesField(),
        position: v.pipe(
          v.string('must be the position of a page'),
          v.description('The position from the first page or from the previous call.'),
        ),
        open: optional(
          v.pipe(
            v.array(v.strictObject(addressFields())),
            v.maxLength(LIMIT_MAX, `must have at most ${LIMIT_MAX} items`),
          ),
          'Records of open transactions. The response lists those whose transaction has ended.',
        ),
      }),
    run: tailRecords,
  },
  readRecord: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        ...addressFields(),
        maxBytes: optional(integer(0, RECORD_BYTES_MAX), 'The limit on the key, the value and the headers, each.'),
        decode: decodeField(),
        formatTimes: formatTimesField(),
      }),
    run: readRecord,
  },
  topicStatistics: {
    input: () =>
      v.strictObject({
        internal: optional(v.boolean('must be true or false'), 'Includes the internal topics.'),
        topic: optional(v.string('must be the name of a topic'), 'Returns only this topic.'),
      }),
    async run(session, input) {
      const [topics, writes] = await Promise.all([
        topicStatistics(session, input, cleanupPolicies(session)),
        lastWrites(session.cluster, input.topic === undefined ? null : [input.topic]),
      ]);
      return topics.map((topic) => {
        const lastWriteTime = writes.get(topic.name)?.reduce((latest, { timeMs }) => Math.max(latest, timeMs), 0);
        return lastWriteTime ? { ...topic, lastWriteTime } : topic;
      });
    },
  },
} satisfies Implementations;

/** DescribeConfigs would work out every setting of every topic, so this one is read from the metadata image. */
function cleanupPolicies(session: Session): (topic: string) => string | null {
  const { home } = session.cluster;
  const permissions = session.permissions();
  const defaultPolicy = effectiveTopicConfigs(home.brokerConfig.current, new Map()).get(CLEANUP_POLICY)?.text ?? null;
  return (topic) =>
    permissions.allowsSilently('DESCRIBE_CONFIGS', 'TOPIC', topic)
      ? (home.image().configs.topic(topic).get(CLEANUP_POLICY) ?? defaultPolicy)
      : null;
}
