const resolved = Promise.resolve();

/** Like `queueMicrotask`, which Jest's fake timers replace. */
export function microtask(action: () => void): void {
  void resolved.then(action);
}
