/** Parses the values of the flags of a start. */
import { InvalidArgumentError } from 'commander';
import { CHAOS_SEED_MAX } from '../base/chaos-seed.ts';
import { errorMessage } from '../base/error-text.ts';
import { topicNameProblem } from '../base/topic-name.ts';
import { type Endpoint, isWildcardAddress, parseEndpoint } from '../config/listeners.ts';
import { parseTopicSpec } from '../config/sources/topic-spec.ts';
import type { BrokerTopic, Settings } from '../local/broker-options.ts';
import { BROKERS_MAX } from '../local/cluster-layout.ts';
import type { SeedArgument } from '../local/seed-files.ts';
import { type GivenOptions, givenTopic } from '../local/start/given-options.ts';
import type { StartOption } from '../local/start/option-table.ts';
import { suggestion } from '../toolkit/client/checked-input.ts';
import { PARTITIONERS } from '../toolkit/client/records/partitioner.ts';
import type { Partitioner } from '../toolkit/public/schemas.ts';
import { SECRET_NAME } from './secret-arguments.ts';
import type { StartupChaos } from './startup-chaos.ts';

const LOG_LEVELS = ['trace', 'debug', 'info', 'warn', 'error'];

/** A parser gets the flag's previous value too. The text of any other type stays as it is. */
export const PARSERS: Partial<Record<StartOption['type'], (text: string, previous: never) => unknown>> = {
  count: (text) => parseInteger(text, { min: 0, max: 2 ** 31 - 1 }),
  brokerCount: (text) => parseInteger(text, { min: 1, max: BROKERS_MAX }),
  port: parsePort,
  host: parseHost,
  endpoint: parseAdvertised,
  logLevel: parseLogLevel,
  chaos: parseChaos,
  partitioner: parsePartitioner,
  settings: collectOverride,
  topics: collectTopic,
  seeds: collectSeed,
  schemaFiles: collectSchema,
  paths: collectText,
  texts: collectText,
  // A parser must not validate a user, because its errors quote the argument.
  users: collectText,
};

function collectOverride(text: string, overrides: Settings = {}): Settings {
  const equals = text.indexOf('=');
  // If the user types a colon instead of `=`, as in `ssl.key.password:c2VjcmV0==`, the secret becomes part of the name.
  // Such an argument is rejected, because unknown names are logged.
  const name = text.slice(0, equals).trim();
  const hasSecretInName = (SECRET_NAME.exec(name)?.[0] ?? name) !== name;
  if (equals <= 0 || hasSecretInName) throw new InvalidArgumentError('It must be of the form name=value.');
  return { ...overrides, [name]: text.slice(equals + 1).trim() };
}

function collectTopic(text: string, topics: BrokerTopic[] = []): BrokerTopic[] {
  try {
    return [...topics, givenTopic(parseTopicSpec(text))];
  } catch (error) {
    throw new InvalidArgumentError(errorMessage(error));
  }
}

export function collectText(text: string, texts: string[] = []): string[] {
  return [...texts, text];
}

function parseInteger(text: string, { min, max }: { readonly min: number; readonly max: number }): number {
  if (/^\d+$/.test(text) && Number(text) >= min && Number(text) <= max) return Number(text);
  throw new InvalidArgumentError(`It must be a number from ${min} to ${max}.`);
}

export function parsePort(text: string): number {
  return parseInteger(text, { min: 0, max: 65_535 });
}

function parseHost(text: string): string {
  if (parseEndpoint(text) !== null) throw new InvalidArgumentError('Give the address alone, and the port with --port.');
  return text.replace(/^\[(.*)\]$/, '$1');
}

function parseAdvertised(text: string): Endpoint {
  const endpoint = parseEndpoint(text);
  if (endpoint === null) throw new InvalidArgumentError('It must be of the form host:port, such as localhost:29092.');
  if (isWildcardAddress(endpoint.host))
    throw new InvalidArgumentError('Clients cannot connect to a wildcard address; to listen on it, use --host.');
  return endpoint;
}

function parseLogLevel(text: string): string {
  if (!LOG_LEVELS.includes(text.toLowerCase()))
    throw new InvalidArgumentError(`It must be one of ${LOG_LEVELS.join(', ')}.`);
  return text.toLowerCase();
}

function parseChaos(text: string): StartupChaos {
  if (/^\d+$/.test(text) && Number(text) <= CHAOS_SEED_MAX) return { seed: Number(text) };
  throw new InvalidArgumentError(
    `The seed must be a number from 0 to ${CHAOS_SEED_MAX}. Put a properties file before --chaos, and use "ottla chaos" for a running broker.`,
  );
}

export function collectSeed(text: string, seeds: readonly SeedArgument[] = []): SeedArgument[] {
  const [, topic, path] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (topic === undefined || path === undefined) {
    throw new InvalidArgumentError('It must be of the form topic=file, such as orders=orders.jsonl.');
  }
  const problem = topicNameProblem(topic);
  if (problem === null) return [...seeds, { topic, path }];
  throw new InvalidArgumentError(
    topic.includes(':') ? 'Give only the name here, and the partitions with --topic.' : problem,
  );
}

function parsePartitioner(text: string): Partitioner {
  const partitioner = PARTITIONERS.find((name) => name === text);
  if (partitioner === undefined) throw new InvalidArgumentError(suggestion(text, PARTITIONERS).trim());
  return partitioner;
}

function collectSchema(text: string, schemas: GivenOptions['schemaFiles'] = []): GivenOptions['schemaFiles'] {
  const [, subject, path] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (subject !== undefined && path !== undefined) return [...schemas, { subject, path }];
  throw new InvalidArgumentError('It must be of the form subject=file, such as orders-value=order.avsc.');
}
