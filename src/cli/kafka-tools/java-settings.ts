/** Finds the client settings that Ottla's commands accept or ignore, and that stop a Java client from starting. */
import type { ClientSettings } from '../client/connection/client-settings.ts';
import { isInteger, type ToolOptions } from './tool-options.ts';

export type JavaClient = 'admin' | 'producer' | 'consumer';

const OF_ALL = {
  32: ['request.timeout.ms', 'send.buffer.bytes', 'receive.buffer.bytes'],
  64: [
    'metadata.max.age.ms',
    'retry.backoff.ms',
    'retry.backoff.max.ms',
    'reconnect.backoff.ms',
    'reconnect.backoff.max.ms',
  ],
};

/** The settings that take a number, by their bits. Each client ignores the settings of the others. */
const COUNTS: Record<JavaClient, typeof OF_ALL> = {
  admin: { 32: ['default.api.timeout.ms', 'retries'], 64: [] },
  producer: {
    32: ['batch.size', 'delivery.timeout.ms', 'max.in.flight.requests.per.connection', 'max.request.size', 'retries'],
    64: ['buffer.memory', 'linger.ms', 'max.block.ms'],
  },
  consumer: {
    32: [
      ...['auto.commit.interval.ms', 'default.api.timeout.ms', 'heartbeat.interval.ms', 'session.timeout.ms'],
      ...['fetch.max.bytes', 'fetch.max.wait.ms', 'fetch.min.bytes', 'max.partition.fetch.bytes'],
      ...['max.poll.interval.ms', 'max.poll.records'],
    ],
    64: [],
  },
};

const LOWER_CASE: Record<JavaClient, readonly string[]> = {
  admin: [],
  producer: ['acks', 'compression.type'],
  consumer: ['auto.offset.reset', 'isolation.level'],
};

/** Every other minimum is 0. */
const MINIMUMS: Readonly<Record<string, number>> = {
  'send.buffer.bytes': -1,
  'receive.buffer.bytes': -1,
  'max.in.flight.requests.per.connection': 1,
  'max.poll.interval.ms': 1,
  'max.poll.records': 1,
};

export function tolerateSettings(options: ToolOptions, settings: ClientSettings, client: JavaClient): void {
  for (const bits of [32, 64] as const) {
    for (const name of [...OF_ALL[bits], ...COUNTS[client][bits]]) {
      const [text, minimum] = [settings.get(name)?.trim(), MINIMUMS[name] ?? 0];
      if (text === undefined || (isInteger(text, bits) && Number(text) >= minimum)) continue;
      const range = `from ${minimum} to ${2n ** BigInt(bits - 1) - 1n}`;
      options.tolerate(`${name}=${text}`, `Give a whole number ${range}, without a unit.`);
    }
  }
  for (const name of LOWER_CASE[client]) {
    const text = settings.get(name)?.trim() ?? '';
    if (/^\w*[A-Z]\w*$/.test(text)) options.tolerate(`${name}=${text}`, `Write ${text.toLowerCase()}.`);
  }
  tolerateConflicts(options, settings, client);
}

/** The defaults are those of Kafka's tools, which for the producer differ from the client's. */
function tolerateConflicts(options: ToolOptions, settings: ClientSettings, client: JavaClient): void {
  const number = (name: string, byDefault = Number.NaN): number => Number(settings.get(name) ?? byDefault);
  if (client === 'admin') {
    const timeoutMs = number('default.api.timeout.ms');
    if (timeoutMs < number('request.timeout.ms', 30_000))
      options.tolerate('a default.api.timeout.ms below request.timeout.ms', `Set request.timeout.ms=${timeoutMs}.`);
  } else if (client === 'consumer') {
    if (number('heartbeat.interval.ms', 3000) >= number('session.timeout.ms', 45_000))
      options.tolerate('a session.timeout.ms that does not exceed heartbeat.interval.ms', 'Lower the interval.');
  } else {
    const neededMs = number('linger.ms', 1000) + number('request.timeout.ms', 1500);
    if (number('delivery.timeout.ms') < neededMs)
      options.tolerate('a delivery.timeout.ms below linger.ms plus request.timeout.ms', `Give at least ${neededMs}.`);
    const mayBeIdempotent = !/false/i.test(settings.get('enable.idempotence') ?? '');
    if (mayBeIdempotent && number('max.in.flight.requests.per.connection') > 5)
      options.tolerate('more than 5 requests in flight with idempotence', 'Give 5, or set enable.idempotence=false.');
  }
}
