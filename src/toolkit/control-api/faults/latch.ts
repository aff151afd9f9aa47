/** A promise that its owner resolves. Node 20 lacks `Promise.withResolvers`. */
export interface Latch {
  readonly opened: Promise<void>;
  open(): void;
}

export function newLatch(): Latch {
  let open!: () => void;
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  return { opened, open };
}
