/** Remembers where each snapshot was taken, so that `Broker.start({ from })` can download one from another process. */
import type { ExportedSnapshot } from './snapshots.ts';

type Download = () => Promise<ExportedSnapshot>;

let downloads: WeakMap<object, Download> | undefined;

export function rememberOrigin(snapshot: object, download: Download): void {
  downloads ??= new WeakMap();
  downloads.set(snapshot, download);
}

export function downloadOf(snapshot: object): Download | undefined {
  return downloads?.get(snapshot);
}
