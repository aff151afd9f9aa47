/** The bodies of the responses, for the OpenAPI description. */
import * as v from 'valibot';

export function browseResponseSchemas(recordSchema: v.GenericSchema) {
  const text = v.string();
  const whole = v.pipe(v.number(), v.integer());
  const about = (schema: v.GenericSchema, description: string) => v.pipe(schema, v.description(description));
  const address = { partition: whole, offset: whole };
  const bytes = { base64: text, size: whole, truncated: v.boolean() };
  const content = v.nullable(
    v.object({
      ...bytes,
      schema: v.optional(recordSchema),
      decodedJson: v.optional(about(text, 'With decode, the decoded form as JSON text, or the start of it.')),
      decodedTruncated: v.optional(about(v.boolean(), 'Present only if decodedJson is cut short.')),
      decodeError: v.optional(about(text, 'With decode, the reason why the data could not be decoded.')),
    }),
  );
  const record = v.object({
    ...address,
    timestamp: whole,
    exactTimestamp: v.optional(about(text, 'The digits of a timestamp beyond 2^53.')),
    key: content,
    value: content,
    headers: v.array(v.object({ name: text, value: v.nullable(v.object(bytes)) })),
    headerCount: whole,
    size: whole,
    truncated: v.boolean(),
    transaction: v.optional(v.picklist(['aborted', 'open'])),
    match: v.optional(
      about(
        v.object({ field: v.picklist(['key', 'value', 'header']), before: text, text, after: text }),
        'With search, the first match and the text around it.',
      ),
    ),
    columns: v.optional(
      about(v.array(v.nullable(text)), 'With columns, the start of each result, or null if it failed.'),
    ),
  });
  const failures = about(
    v.object({ count: whole, reasons: v.array(v.object({ reason: text, count: whole })) }),
    'The records on which the filter failed.',
  );
  const unavailable = about(v.array(whole), 'The partitions that have no reachable leader.');
  const progress = {
    cursor: about(v.nullable(text), 'Continues with the next page. A page with a cursor may be short or empty.'),
    scanned: about(whole, 'The number of offsets that this call has passed.'),
    remaining: about(whole, 'The number of offsets after the cursor.'),
    unavailable,
    failures: v.optional(failures),
  };
  return {
    browseRecords: v.object({ records: v.array(record), position: text, ...progress }),
    exportRecords: v.object({ lines: about(text, 'Records as JSON Lines.'), count: whole, ...progress }),
    tailRecords: v.object({
      records: v.array(record),
      skipped: about(whole, 'The number of offsets after the position that were not read.'),
      cursor: about(v.nullable(text), 'A cursor for the skipped records and the older ones.'),
      position: text,
      recreated: about(v.boolean(), 'Whether the topic was deleted and created again.'),
      starts: about(v.array(v.object(address)), 'The log start offsets.'),
      settled: v.array(v.object({ ...address, aborted: v.boolean() })),
      unavailable,
      failures: v.optional(failures),
    }),
    copyRecords: v.object({
      copied: about(whole, 'The number of copied records, including those of earlier steps.'),
      scanned: about(whole, 'The number of offsets that all steps have passed.'),
      remaining: progress.remaining,
      cursor: about(v.nullable(text), 'Continues the copy, or is null if the copy is complete.'),
      notes: about(
        v.array(text),
        'Says which records were left out so far, and whether the default partitioner looks wrong.',
      ),
      failures,
    }),
    readRecord: record,
    topicStatistics: v.array(
      v.object({
        name: text,
        id: text,
        internal: v.boolean(),
        partitionCount: whole,
        replicas: whole,
        cleanupPolicy: v.nullable(text),
        records: about(whole, 'The number of offsets in the logs.'),
        bytes: about(v.nullable(whole), "The size of the leaders' logs. It needs Describe on the cluster."),
        endOffsetSum: v.nullable(whole),
        underReplicated: whole,
        leaderless: whole,
      }),
    ),
  };
}
