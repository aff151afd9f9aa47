/** What has been started, in order; stopped from the back. */

import { errorStack } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';

export interface StartedPart {
  readonly name: string;
  readonly stop: () => Promise<void> | void;
  /** As `stop`, but as it would be when the process is killed; the same where that makes no difference. */
  readonly kill?: () => Promise<void> | void;
}

export class StartedParts {
  readonly #logger: Logger;
  readonly #parts: StartedPart[] = [];
  #hasEnded = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** Throws where the others have been ended meanwhile: the start goes no further, and `end` is to be called again for this part. */
  push(part: StartedPart): void {
    this.#parts.push(part);
    if (this.#hasEnded) throw new Error('the node was stopped while it started');
  }

  async end(how: 'stop' | 'kill'): Promise<void> {
    this.#hasEnded = true;
    for (let part = this.#parts.pop(); part !== undefined; part = this.#parts.pop()) {
      const { name, stop, kill } = part;
      try {
        await (how === 'kill' ? (kill ?? stop) : stop)();
      } catch (error) {
        // The rest must still be stopped: the next start recovers what could not be closed.
        this.#logger.error(`stopping the ${name} failed`, { error: errorStack(error) });
      }
    }
  }
}
