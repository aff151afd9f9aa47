/** Sends a command from the supervisor to a broker's process, and waits for its report. */
import type { ChildProcess } from 'node:child_process';
import { systemTimer } from '../../base/system.ts';
import { onEnded, onOwnMessage } from '../../io/node-child.ts';

/** Resolves with null if there is no process, or if it exits. A suspended process is awaited without a timeout. */
export function requestOfMember<Command extends object, Report extends { readonly kind: string }>(
  child: ChildProcess | null,
  command: Command,
  reportKind: Report['kind'],
): Promise<Report | null> {
  return new Promise((resolve) => {
    const onExit = (): void => resolve(null);
    if (child === null) return onExit();
    const stopWatching = onEnded(child, systemTimer, onExit);
    const stopListening = onOwnMessage(child, 'kind', (report: Report) => {
      if (report.kind !== reportKind) return;
      stopWatching();
      stopListening();
      resolve(report);
    });
    // Sending fails if the process has just exited, which `onExit` reports.
    child.send(command, () => undefined);
  });
}
