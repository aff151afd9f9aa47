type Schedule = (action: () => void) => void;

/**
 * Like `schedule`, but all actions that wait run in one callback, in their order, and promises settle only behind the last. Work of one
 * kind in a row finds its code in the processor's caches. What an action adds waits for the next callback. Actions must not throw.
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
