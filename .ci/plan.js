// `node .ci/plan.js [FILE...]` prints the shards that a change of these files affects, the most affected first, and when the gate
// would start each on two cores. Without files it takes the checkout's change, as the gate does. It runs no test.
import { relative } from 'node:path';
import { affectedShards } from './affected.js';
import { changedFiles, checkoutAt } from './changed-files.js';
import { partsOfChange, readShards } from './parts.js';
import { SETUP_SECONDS, schedule } from './schedule.js';

const named = process.argv.slice(2).map((path) => relative('.', path));
const { head, files } = changedFiles('.', process.env.OTTLA_BASE);
const shards = readShards();
const affected = affectedShards(named.length > 0 ? named : files, shards, checkoutAt('.'));
const parts = partsOfChange({ head, affected }, shards);
const slots = schedule(parts, { cores: 2, now: SETUP_SECONDS });
for (const part of parts) {
  const slot = slots.find((each) => each.part === part);
  const time = slot === undefined ? 'left out' : `from ${slot.start} s to ${slot.end} s`;
  console.log(`${part.name.padEnd(18)}${time}${part.isAffected === false ? " (chosen by HEAD's hash)" : ''}`);
}
