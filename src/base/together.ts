type Schedule = (action: () => void) => void;

/**
 * Wraps `schedule` so that all pending actions run in order in one callback. Promise continuations therefore run only
 * after the last action. Running similar work back to back keeps its code in the CPU caches. An action that is added
 * during the callback runs in the next callback. Actions must not throw.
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
