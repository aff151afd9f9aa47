type Schedule = (action: () => void) => void;

/**
 * Wraps `schedule` so that all pending actions run in order in one callback, and promise continuations run only after
 * the last one. Running similar work back to back keeps its code in the CPU caches. An action that is added during the
 * callback waits for the next one. Actions must not throw.
 */
export function together(schedule: Schedule): Schedule {
  let waiting: (() => void)[] = [];
  const runAll = (): void => {
    const actions = waiting;
    waiting = [];
    for (const action of actions) action();
  };
  return (action) => {
    if (waiting.push(action) === 1) schedule(runAll);
  };
}
