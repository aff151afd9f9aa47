/** Maps the broker's current settings to the log cleaner's options. */
import type { BrokerSettings } from '../../config/broker-settings.ts';
import type { CleanerSettings } from '../../log/cleaner/log-cleaner.ts';

export function cleanerSettings(settings: BrokerSettings): CleanerSettings {
  return {
    backoffMs: settings.number('log.cleaner.backoff.ms'),
    dedupeBufferSize: settings.number('log.cleaner.dedupe.buffer.size'),
    dedupeBufferLoadFactor: settings.number('log.cleaner.io.buffer.load.factor'),
    ioBufferSize: settings.number('log.cleaner.io.buffer.size'),
    bytesPerSecond: settings.number('log.cleaner.io.max.bytes.per.second'),
  };
}
