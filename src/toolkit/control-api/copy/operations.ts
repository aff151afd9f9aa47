import * as v from 'valibot';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { copyRecords } from '../../client/copy/copy-records.ts';
import { PARTITION_MAX } from '../../client/records/encoded-record.ts';
import { filterField, flag, name, optional, searchField, topicField } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';
import { partitionerField } from '../schemas/operations.ts';

/** Each name is compared with every header. */
const DROP_HEADERS_MAX = 100;

export const copyOperations = {
  copyRecords: {
    input: () =>
      v.strictObject({
        topic: topicField(),
        to: name('The topic to write to.'),
        filter: filterField(),
        search: searchField(),
        partition: optional(integer(0, PARTITION_MAX), 'Reads only this partition.'),
        startOffset: optional(integer(0), 'The first offset to read in each partition.'),
        endOffset: optional(integer(0), 'The offset before which each partition ends.'),
        since: optional(integer(0), 'Copies only records with this timestamp or a later one.'),
        until: optional(integer(0), 'Copies only records with an earlier timestamp.'),
        max: optional(integer(1), 'Stops after this many records.'),
        keepPartitions: optional(flag(), 'Whether each record keeps its partition. By default, its key chooses one.'),
        partitioner: partitionerField(),
        keepTimestamps: optional(
          flag(),
          'Whether each record keeps its timestamp. By default, it gets the current time.',
        ),
        dropHeaders: optional(
          v.pipe(v.array(v.string()), v.maxLength(DROP_HEADERS_MAX, `must list at most ${DROP_HEADERS_MAX} names`)),
          'The headers to leave out. A final * matches every name with that prefix, except the headers of schema ids.',
        ),
        dryRun: optional(flag(), 'Whether to count the records without writing them.'),
        stepMs: optional(integer(0), 'Returns after about this long, with a cursor if records are left.'),
        cursor: optional(v.string('must be the cursor of a step'), 'Continues a copy. Repeat its other fields too.'),
      }),
    run: copyRecords,
  },
} satisfies Implementations<ClientSession>;
