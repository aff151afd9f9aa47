/** Finds the client settings that Ottla's commands accept or ignore, and that stop a Java client from starting. */
import type { ClientSettings } from '../client/client-settings.ts';
import { isInteger, type ToolOptions } from './tool-options.ts';

export type JavaClient = 'admin' | 'producer' | 'consumer';

const OF_ALL = {
  32: ['request.timeout.ms'],
  64: [
    'metadata.max.age.ms',
    'retry.backoff.ms',
    'retry.backoff.max.ms',
    'reconnect.backoff.ms',
    'reconnect.backoff.max.ms',
  ],
};

/** The settings that take a number from 0, by their bits. Each client ignores the settings of the others. */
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

const DEFAULT_REQUEST_TIMEOUT_MS = 30_000;

export function tolerateSettings(options: ToolOptions, settings: ClientSettings, client: JavaClient): void {
  for (const bits of [32, 64] as const) {
    for (const name of [...OF_ALL[bits], ...COUNTS[client][bits]]) {
      const text = settings.get(name)?.trim();
      if (text === undefined || (isInteger(text, bits) && Number(text) >= 0)) continue;
      options.tolerate(
        `${name}=${text}`,
        `Give a whole number from 0 to ${2n ** BigInt(bits - 1) - 1n}, without a unit.`,
      );
    }
  }
  for (const name of LOWER_CASE[client]) {
    const text = settings.get(name)?.trim() ?? '';
    if (/^\w*[A-Z]\w*$/.test(text)) options.tolerate(`${name}=${text}`, `Write ${text.toLowerCase()}.`);
  }

  const timeoutMs = Number(settings.get('default.api.timeout.ms'));
  if (client === 'admin' && timeoutMs < Number(settings.get('request.timeout.ms') ?? DEFAULT_REQUEST_TIMEOUT_MS)) {
    options.tolerate('a default.api.timeout.ms below request.timeout.ms', `Also set request.timeout.ms=${timeoutMs}.`);
  }
}
