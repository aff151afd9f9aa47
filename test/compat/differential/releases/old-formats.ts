// Message formats v0 and v1 in both directions, and the fields that only old versions have.

import { messageOf, messageSetOf, oldCodecs, wrapped } from '../../../support/old-messages.ts';
import { oldVersionsOf } from '../../../support/old-versions.ts';
import { batch, createTopic, produce, RECORD_TIMESTAMP, type RequestStep, type Script } from '../script.ts';
import { appending, fetching, reading } from '../scripts/record-requests.ts';

const message = { timestamp: RECORD_TIMESTAMP, key: Buffer.from('key'), value: Buffer.from('value') };
const messages = [
  message,
  { ...message, timestamp: RECORD_TIMESTAMP + 9, value: null },
  { timestamp: RECORD_TIMESTAMP - 5, value: Buffer.alloc(0) },
];

const write = (name: string, topic: string, records: Buffer, version = 2): RequestStep => ({
  name,
  api: 'Produce',
  version,
  body: appending(topic, '', 0, records),
});

const read = (name: string, topic: string, fetchOffset: number, versions = oldVersionsOf('Fetch')): RequestStep[] =>
  versions.map((version) => ({ name, api: 'Fetch', version, body: fetching([reading(topic, '', { fetchOffset })]) }));

const roundTrips = oldCodecs.map(
  (codec): Script => ({
    name: `old-formats-${codec}`,
    steps: [
      createTopic('@t'),
      createTopic('@time', { configs: { 'message.timestamp.type': 'LogAppendTime' } }),
      createTopic('@plain', { configs: { 'compression.type': 'uncompressed' } }),
      createTopic('@gzip', { configs: { 'compression.type': 'gzip' } }),
      ...['@t', '@time', '@plain', '@gzip'].flatMap((topic) =>
        [0, 1].flatMap((magic) =>
          oldVersionsOf('Produce').flatMap((version) => [
            write(`format ${magic} to ${topic}`, topic, messageSetOf(magic, codec, messages), version),
            ...read(`format ${magic} from ${topic}`, topic, 9 * magic + 3 * version),
          ]),
        ),
      ),
      ...read('within a batch', '@t', 16),
      ...read('the stored batches', '@plain', 0, [4]),
      ...produce('@t', 0, batch({ count: 3, valueBytes: 70_000, compressionType: codec })),
      ...read('several compression blocks', '@t', 18),
    ],
  }),
);

function malformedSets(magic: number): Record<string, Buffer> {
  const one = messageOf(magic, message);
  const corrupt = Buffer.from(one).fill(0, 12, 16);
  const gzip = wrapped(magic, 'gzip', one);
  return {
    'bad checksum': corrupt,
    'bad inner checksum': wrapped(magic, 'gzip', corrupt),
    'a partial message': one.subarray(0, -1),
    'a partial second message': Buffer.concat([one, one.subarray(0, -1)]),
    'unknown format': messageOf(3, message),
    'unknown codec': messageOf(magic, { ...message, attributes: 5 }),
    zstd: wrapped(magic, 'zstd', one),
    'not gzip': messageOf(magic, { ...message, attributes: 1 }),
    'a null wrapper': messageOf(magic, { attributes: 1 }),
    'an empty wrapper': wrapped(magic, 'gzip', Buffer.alloc(0)),
    'nested wrappers': wrapped(magic, 'gzip', gzip),
    'two wrappers': Buffer.concat([gzip, gzip]),
    'a message and a wrapper': Buffer.concat([one, gzip]),
    'another inner format': wrapped(magic, 'gzip', messageOf(1 - magic, message)),
    'both formats': Buffer.concat([one, messageOf(1 - magic, message)]),
    'equal offsets': Buffer.concat([one, one]),
    'equal inner offsets': wrapped(magic, 'gzip', Buffer.concat([one, one])),
    'the log append time flag': messageOf(magic, { ...message, attributes: 8 }),
  };
}

const badInput = [0, 1].map(
  (magic): Script => ({
    name: `old-formats-bad-v${magic}`,
    steps: [
      ...Object.entries(malformedSets(magic)).flatMap(([name, records], index) => [
        createTopic(`@${index}`),
        write(name, `@${index}`, records),
        ...read(`after ${name}`, `@${index}`, 0, [3]),
      ]),
      createTopic('@strict', {
        configs: { 'cleanup.policy': 'compact', 'max.message.bytes': '200' },
      }),
      ...oldCodecs.flatMap((codec) => [
        write(`no key, ${codec}`, '@strict', messageSetOf(magic, codec, messages)),
        write(
          `too large, ${codec}`,
          '@strict',
          messageSetOf(magic, codec, [{ ...message, value: Buffer.alloc(500_000) }]),
        ),
        write(`in a version for format v2, ${codec}`, '@strict', messageSetOf(magic, codec, [message]), 3),
      ]),
    ],
  }),
);

const segmentOffsets: Script = {
  name: 'old-list-offsets',
  steps: [
    createTopic('@t', { partitions: 2, configs: { 'segment.bytes': '1048576' } }),
    ...produce('@t', 0, ...Array.from({ length: 3 }, () => batch({ count: 2, valueBytes: 300_000 }))),
    ...[-2, -1, 0, 2 ** 50].flatMap((timestamp) =>
      [0, 1, 2, 10].map((maxNumOffsets) => ({
        name: `${maxNumOffsets} before ${timestamp}`,
        api: 'ListOffsets',
        version: 0,
        body: {
          replicaId: -1,
          topics: [
            {
              name: '@t',
              partitions: [0, 1, 2].map((partitionIndex) => ({ partitionIndex, timestamp, maxNumOffsets })),
            },
          ],
        },
      })),
    ),
  ],
};

export const oldFormatScripts: readonly Script[] = [...roundTrips, ...badInput, segmentOffsets];
