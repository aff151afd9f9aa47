// Samples the evidence about a group while its run lasts.
import { setTimeout as sleep } from 'node:timers/promises';
import { gatherCase } from '../../../src/toolkit/control-api/explain/explain.ts';
import type { GroupCase } from '../../../src/toolkit/control-api/explain/group-case.ts';
import type { ClusterLinks } from '../../../src/toolkit/control-api/link/cluster-links.ts';
import { inSession } from '../../../src/toolkit/control-api/session.ts';

const SAMPLE_INTERVAL_MS = 400;

/** All runs take one sample at a time. A busy machine then gets fewer samples, and the brokers still respond quickly. */
let queue: Promise<unknown> = Promise.resolve();

function sample(cluster: ClusterLinks, group: string): Promise<GroupCase> {
  const taken = queue.then(() => inSession({ cluster, caller: 'owner' }, (owner) => gatherCase(owner, group)));
  queue = taken.catch(() => undefined);
  // The evidence refers to notes that the broker keeps changing, so it is copied.
  return taken.then((evidence) => JSON.parse(JSON.stringify(evidence)));
}

/** Appends to `samples` until `playing` has ended, and once after that. */
export async function sampleWhile(
  playing: Promise<void>,
  cluster: ClusterLinks,
  group: () => string,
  samples: GroupCase[],
) {
  const ended = playing.then(() => true);
  while (!(await Promise.race([ended, sleep(SAMPLE_INTERVAL_MS)]))) samples.push(await sample(cluster, group()));
  samples.push(await sample(cluster, group()));
}
