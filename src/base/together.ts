type Schedule = (action: () => void) => void;

/**
 * Wraps `schedule` so that all pending actions run in order in one callback. This is faster, because running similar
 * actions consecutively keeps their code in the CPU caches. Promise continuations run only after the last action. An
 * action that is added during the callback runs in the next callback. Actions must not throw.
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
