const resolved = Promise.resolve();

/** Like `queueMicrotask`, which a test's fake timers may replace. */
export function microtask(action: () => void): void {
  void resolved.then(action);
}
