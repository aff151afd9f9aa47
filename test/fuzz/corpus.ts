// The valid requests that the fuzzer starts from: the golden vectors of every request in every version, and the requests of the
// differential scripts, whose topic and group names refer to each other.

import { everyApi } from '../../scripts/generate-api-table.ts';
import { decode } from '../../src/wire/codec.ts';
import { scripts } from '../compat/differential/scripts/index.ts';
import { type Body, encodeBody, schemaOf } from '../support/clients/raw-client.ts';
import { readGolden } from '../support/golden.ts';
import { messageSetOf, oldCodecs } from '../support/old-messages.ts';
import { oldVersionsOf } from '../support/old-versions.ts';

export interface Seed {
  readonly api: string;
  readonly version: number;
  readonly body: Buffer;
}

interface Vector {
  readonly version: number;
  readonly hex: string;
}

/** Groups the requests by API and version, so that each pair is equally likely. */
export function loadCorpus(): Seed[][] {
  const pairs: Seed[][] = [];
  for (const { name: api, versions } of everyApi()) {
    const vectors = readGolden<Vector>(`messages/${api}Request.jsonl.gz`);
    for (let version = versions.min; version <= versions.max; version++) {
      const golden = vectors.filter((vector) => vector.version === version).map(({ hex }) => Buffer.from(hex, 'hex'));
      const bodies = [...golden, ...scripted(api, version)];
      pairs.push(bodies.map((body) => ({ api, version, body })));
      if (version === versions.min)
        pairs.push(
          ...oldSeeds(
            api,
            bodies.map((body) => decode(schemaOf(`${api}Request`), version, body)),
          ),
        );
    }
  }
  return pairs;
}

/** The versions that Kafka 4.0 removed get the requests of the oldest current version, and Produce also gets message sets. */
function oldSeeds(api: string, requests: readonly Body[]): Seed[][] {
  return oldVersionsOf(api).map((version) => {
    const all =
      api === 'Produce' ? requests.flatMap((request, index) => [request, oldProduce(version, index)]) : requests;
    return all.map((request) => ({ api, version, body: encodeBody(api, version, request) }));
  });
}

function oldProduce(version: number, index: number): Body {
  const records = messageSetOf(version >> 1, oldCodecs[index % oldCodecs.length]!, [
    { value: Buffer.from('value') },
    {},
  ]);
  return { acks: 1, topicData: [{ name: 'fuzz-t', partitionData: [{ index: 0, records }] }] };
}

function scripted(api: string, version: number): Buffer[] {
  const bodies: Buffer[] = [];
  for (const { steps } of scripts) {
    for (const step of steps) {
      if (!('api' in step) || step.api !== api || step.version !== version || step.body === undefined) continue;
      try {
        const body = encodeBody(api, version, concrete(step.body) as Body);
        decode(schemaOf(`${api}Request`), version, body);
        bodies.push(body);
      } catch {
        // The step needs a value from an earlier response, in a field that cannot hold a placeholder string.
      }
    }
  }
  return bodies;
}

/** All scripts share their topic names here, so that one script's requests find the topics that another creates. */
function concrete(value: unknown): unknown {
  if (typeof value === 'string') return value.startsWith('$') ? saved(value) : value.replaceAll('@', 'fuzz-');
  if (value === null || typeof value !== 'object' || Buffer.isBuffer(value)) return value;
  if (Array.isArray(value)) return value.map(concrete);
  if ('batchOf' in value) return Buffer.alloc(0);
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, concrete(inner)]));
}

function saved(name: string): unknown {
  if (/epoch|generation|session/i.test(name)) return 0;
  if (/producer/i.test(name)) return 0;
  return /id$/i.test(name) ? 'hloYyovRSj-Y0Z7LtQuJ3A' : 'saved';
}
