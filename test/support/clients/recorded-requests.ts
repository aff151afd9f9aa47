// The requests that test/compat/shortcuts/client-traits.test.ts has recorded from real libraries, and the traits that they show.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import * as traits from '../../../src/base/client-traits.ts';
import { decodeFrom } from '../../../src/wire/codec.ts';
import { readRequestHeader } from '../../../src/wire/message-framing.ts';
import { Reader } from '../../../src/wire/reader.ts';
import { partitionLeaderEpoch, producerId } from '../../../src/wire/records/record-batch.ts';
import { apiVersionsRequest } from '../../../src/wire/schema/api-versions.ts';
import { fetchRequest } from '../../../src/wire/schema/fetch.ts';
import { joinGroupRequest } from '../../../src/wire/schema/join-group.ts';
import { metadataRequest } from '../../../src/wire/schema/metadata.ts';
import { produceRequest } from '../../../src/wire/schema/produce.ts';
import { repositoryPath } from '../processes.ts';

export const RECORDING_PATH = join(repositoryPath, 'test', 'support', 'clients', 'recorded-requests.json');
export const REVEALING_APIS = new Map(
  [apiVersionsRequest, metadataRequest, joinGroupRequest, produceRequest, fetchRequest].map((api) => [api.apiKey, api]),
);

/** Each library has one line for each connection, with its requests in base64, separated by spaces. */
export function recordedRequests(): Record<string, string[]> {
  return JSON.parse(readFileSync(RECORDING_PATH, 'utf8'));
}

/** Returns the traits that hold for any request, with the prefix "some" unless they hold for all that can show them. */
export function traitsOf(connections: readonly string[]): string[] {
  const results = connections.flatMap((line) => [...resultsOf(line)]);
  const held = new Set(results.filter(([, holds]) => holds).map(([name]) => name));
  const missed = new Set(results.filter(([, holds]) => !holds).map(([name]) => name));
  return [...held].sort().map((name) => (missed.has(name) ? `some ${name}` : name));
}

function* resultsOf(line: string): Generator<[trait: string, holds: boolean]> {
  const connection = { clientSoftwareName: 'unknown' };
  const earlier = { openedLikeKafkaGo: false, hasJoined: false };
  for (const frame of line.split(' ').map((text) => Buffer.from(text, 'base64'))) {
    const api = REVEALING_APIS.get(frame.readInt16BE())!;
    const apiVersion = frame.readInt16BE(2);
    const request = { apiVersion, connection };
    const reader = new Reader(frame);
    readRequestHeader(api, apiVersion, reader);

    if (api === apiVersionsRequest) {
      connection.clientSoftwareName =
        decodeFrom(apiVersionsRequest, apiVersion, reader).clientSoftwareName || 'unknown';
      earlier.openedLikeKafkaGo ||= traits.opensLikeKafkaGo(request);
      yield ['isOwnClient', traits.isOwnClient(connection.clientSoftwareName)];
    } else if (api === metadataRequest) {
      yield ['dropsUnlistedPartitions', traits.dropsUnlistedPartitions(request)];
      const library = traits.nonRetryingLibraryOf(request, earlier);
      if (library !== null) yield [`nonRetrying ${library}`, true];
    } else if (api === joinGroupRequest) {
      earlier.hasJoined = true;
      yield ['joinsLikeKafkajs', traits.joinsLikeKafkajs(request)];
      yield ['omitsMissingTopics', traits.omitsMissingTopics(connection.clientSoftwareName)];
    } else if (api === produceRequest) {
      const records = decodeFrom(produceRequest, apiVersion, reader).topicData[0]!.partitionData[0]!.records!;
      const batch = { isIdempotent: producerId(records, 0) >= 0, leaderEpoch: partitionLeaderEpoch(records, 0) };
      if (batch.isIdempotent)
        yield ['resendsInNewEpoch', traits.resendsInNewEpoch(connection.clientSoftwareName, batch)];
      yield ['rewindsWholeRequest', traits.rewindsWholeRequest(apiVersion)];
      yield [`retriesUnsafely ${batch.isIdempotent ? 'idempotent' : 'plain'}`, traits.retriesUnsafely(request, batch)];
    } else {
      const { sessionId, maxBytes, topics } = decodeFrom(fetchRequest, apiVersion, reader);
      const hasEqualSizeLimits = topics[0]?.partitions[0]?.partitionMaxBytes === maxBytes;
      yield ['exposesFetches', traits.exposesFetches(request, sessionId)];
      yield ['fetchesLikeKafkaGo', traits.fetchesLikeKafkaGo(request, hasEqualSizeLimits)];
    }
  }
}
