/** A member has joined a group that was empty, or whose initial rebalance delay is still running. */
export interface InitialDelay {
  readonly groupId: string;
  /** The source of `delayMs`. `streams-group` is the group's own config, and the others are the broker's settings. */
  readonly source: 'classic' | 'streams' | 'streams-group';
  readonly delayMs: number;
  readonly timeMs: number;
}

/** It only collects evidence for `explain`, and never affects a group. */
export type InitialDelayObserver = (delay: InitialDelay) => void;
