import * as v from 'valibot';
import { listParticipants, readPresence } from '../clients/disconnected-clients.ts';
import { noteRemoval, readSigns } from '../clients/fast-rejoin.ts';
import { described, noInput } from '../input-fields.ts';
import { callReachable, type NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { readChaosUse } from './chaos-use.ts';
import { checkResetEnabled, holdClients, lockBroker, releaseClients, renewHold } from './client-hold.ts';
import { forgetRemovedMembers, removeClients } from './dead-clients.ts';
import { finishReset } from './finish-reset.ts';
import { KEEP_TOPICS_MAX } from './kept-topics.ts';
import { prepareReset, resetCluster } from './reset-cluster.ts';
import { restoreLogs } from './restore-logs.ts';
import { dropSnapshot, getSnapshot, putSnapshot, SnapshotStore, unknownSnapshot } from './snapshot-store.ts';
import { readStartupConfigs } from './startup-snapshot.ts';
import { readBroker, takeSnapshot } from './take-snapshot.ts';

/** A snapshot holds the clients and copies every topic, so it needs the same permission as a reset. */
export const resetOperations = {
  snapshot: { input: noInput, run: takeSnapshot },
  listSnapshots: {
    input: noInput,
    run: async ({ cluster }) => cluster.home.service(SnapshotStore).list(),
  },
  deleteSnapshot: {
    input: () => v.strictObject({ id: described(v.string(), 'The ID of the snapshot.') }),
    async run({ cluster }, { id }) {
      if (!(await callReachable(cluster, dropSnapshot, id)).includes(true)) throw unknownSnapshot(id);
      await cluster.control?.keepSnapshot?.({ id, snapshot: null, knownTo: [] });
      return null;
    },
  },
  reset: {
    input: () =>
      v.strictObject({
        snapshot: v.optional(described(v.string(), 'The ID of a snapshot. The default is the state at startup.')),
        deleteTopics: v.optional(
          described(v.boolean(), 'Deletes the topics that the snapshot does not have, instead of emptying them.'),
        ),
        schemas: v.optional(
          described(v.boolean(), "Also restores the schema registry's subjects, configs and modes. No id is reused."),
        ),
        keepTopics: v.optional(
          described(
            v.pipe(v.array(v.string()), v.maxLength(KEEP_TOPICS_MAX, `must list at most ${KEEP_TOPICS_MAX} topics`)),
            "The topics to leave alone, with their configs and committed offsets. _schemas and the registry's topic always are.",
          ),
        ),
      }),
    run: resetCluster,
  },
} satisfies Implementations;

export const resetNodeOperations: NodeOperations = [
  readChaosUse,
  checkResetEnabled,
  lockBroker,
  holdClients,
  renewHold,
  releaseClients,
  readBroker,
  putSnapshot,
  getSnapshot,
  dropSnapshot,
  readStartupConfigs,
  prepareReset,
  listParticipants,
  readPresence,
  noteRemoval,
  readSigns,
  forgetRemovedMembers,
  removeClients,
  restoreLogs,
  finishReset,
];
