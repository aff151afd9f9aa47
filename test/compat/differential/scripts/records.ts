// Produces and fetches records in every codec, and looks them up by timestamp. Also collects the scripts of the other record APIs.

import { ask, batch, createTopic, eachVersion, RECORD_TIMESTAMP, type Script } from '../script.ts';
import { fetchScripts } from './fetch.ts';
import { logOffsetScripts } from './log-offsets.ts';
import { produceScripts } from './produce.ts';
import { appending, at, fetching, reading } from './record-requests.ts';

const compression: Script = {
  name: 'compression',
  steps: [
    createTopic('@strict', { configs: { 'min.insync.replicas': '2' } }),
    ...eachVersion('Produce', () => ({
      name: 'more replicas wanted than there are',
      body: appending('@strict', '$strictId', 0, batch()),
    })),
    ...(['gzip', 'snappy', 'lz4', 'zstd'] as const).flatMap((compressionType) => {
      const topic = `@${compressionType}`;
      const id = `$${compressionType}Id`;
      return [
        createTopic(topic),
        ...eachVersion('Produce', () => ({
          name: compressionType,
          body: appending(topic, id, 0, batch({ count: 3, compressionType })),
        })),
        ...eachVersion('Fetch', () => ({
          name: compressionType,
          body: fetching([reading(topic, id, { fetchOffset: 1 })]),
        })),
        ...eachVersion('Fetch', () => ({
          name: `${compressionType}, at the end`,
          body: fetching([reading(topic, id, { fetchOffset: 33 })]),
        })),
        ask(`${compressionType}, by time`, 'ListOffsets', {
          replicaId: -1,
          topics: [at(topic, { timestamp: RECORD_TIMESTAMP + 1 })],
        }),
        ask(`${compressionType}, greatest time`, 'ListOffsets', {
          replicaId: -1,
          topics: [at(topic, { timestamp: -3 })],
        }),
      ];
    }),
    // The topic's compression.type, not its contents, decides whether a consumer without zstd support gets an error.
    createTopic('@only-zstd', { configs: { 'compression.type': 'zstd' } }),
    ...eachVersion('Fetch', () => ({
      name: 'topic of zstd',
      body: fetching([reading('@only-zstd', '$only-zstdId', { fetchOffset: 0 })]),
    })),
  ],
};

export const recordScripts: readonly Script[] = [compression, ...produceScripts, ...fetchScripts, ...logOffsetScripts];
