import type { Timer } from '../../base/clock.ts';
import { KafkaError } from '../../wire/errors.ts';

/**
 * Runs a command with a timeout. As in Kafka, the command does not start if the timeout is zero or negative. A command
 * that has started is not cancelled when the timeout expires.
 */
export function withinTimeout<T>(timer: Timer, timeoutMs: number, command: () => Promise<T>): Promise<T> {
  if (timeoutMs <= 0) return Promise.reject(new KafkaError('REQUEST_TIMED_OUT'));
  return new Promise((resolve, reject) => {
    const timeout = timer.schedule(timeoutMs, () => reject(new KafkaError('REQUEST_TIMED_OUT')));
    command()
      .then(resolve, reject)
      .finally(() => timeout.cancel());
  });
}
