const resolved = Promise.resolve();

/**
 * Queues a microtask without calling `queueMicrotask`, because a test's fake timers may have replaced that function.
 */
export function microtask(action: () => void): void {
  void resolved.then(action);
}
