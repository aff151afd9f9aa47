/** Shares log boundaries among brokers in other processes. It uses the IPC channel, because their links may be off. */
import type { ChildProcess } from 'node:child_process';
import type { LogBoundary } from '../../base/log-boundaries.ts';
import type { ShareBoundaries } from '../../toolkit/control-api/boundaries.ts';
import { requestOfMember } from './member-request.ts';

/** The command has the boundaries to add, and the report has all of the broker's. */
export interface BoundariesMessage {
  readonly kind: 'boundaries';
  readonly boundaries: readonly LogBoundary[];
}

/** Runs in the supervisor. */
export function sharingWith(processes: () => readonly (ChildProcess | null)[]): ShareBoundaries {
  return async (boundaries) => {
    const command: BoundariesMessage = { kind: 'boundaries', boundaries };
    const reports = await Promise.all(
      processes().map((child) => requestOfMember<BoundariesMessage, BoundariesMessage>(child, command, 'boundaries')),
    );
    return reports.flatMap((report) => report?.boundaries ?? []);
  };
}
