/** Tracks the components that a node has started, and stops them in reverse order. */

import { errorStack } from '../base/error-text.ts';
import type { Logger } from '../base/logger.ts';

export interface StartedPart {
  readonly name: string;
  readonly stop: () => Promise<void> | void;
  /** Stops the component as if the process had been killed. Defaults to `stop`. */
  readonly kill?: () => Promise<void> | void;
}

export class StartedParts {
  readonly #logger: Logger;
  readonly #parts: StartedPart[] = [];
  #hasEnded = false;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /**
   * Adds a component. If `end` has already been called, this throws in order to abort startup, and the caller must call
   * `end` again to stop the component that it has just added.
   */
  push(part: StartedPart): void {
    this.#parts.push(part);
    if (this.#hasEnded) throw new Error('the node was stopped during startup');
  }

  async end(how: 'stop' | 'kill'): Promise<void> {
    this.#hasEnded = true;
    for (let part = this.#parts.pop(); part !== undefined; part = this.#parts.pop()) {
      const { name, stop, kill } = part;
      try {
        await (how === 'kill' ? (kill ?? stop) : stop)();
      } catch (error) {
        // The remaining components must still be stopped. The next start recovers whatever was not closed cleanly.
        this.#logger.error(`failed to stop the ${name}`, { error: errorStack(error) });
      }
    }
  }
}
