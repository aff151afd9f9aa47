/**
 * Keeps the snapshots and the startup configs of `ottla --brokers N` in the supervisor too, so that they outlive every
 * broker process. A new process receives them in its startup state.
 */
import type { SnapshotChange, StartupState } from '../../toolkit/control-api/reset/startup-state.ts';

export type KeptState =
  | ({ readonly kind: 'snapshot' } & SnapshotChange)
  | { readonly kind: 'startup-configs'; readonly configs: StartupState['configs'] };

export function keepState(startup: StartupState, kept: KeptState): void {
  startup.snapshots ??= new Map();
  if (kept.kind === 'startup-configs') startup.configs ??= kept.configs;
  else if (kept.snapshot === null) startup.snapshots.delete(kept.id);
  else startup.snapshots.set(kept.id, kept.snapshot);
}
