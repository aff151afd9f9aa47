// Runs controllers as real processes, formatted by `ottla format`. When the leader is killed with kill -9, another takes over, and the
// killed one restarts and catches up. A controller of another cluster, or with a duplicate node id, is refused with an explanation.

import { readdirSync } from 'node:fs';
import { afterEach, describe, expect, test } from 'vitest';
import { ControllerQuorum } from '../support/clusters/controllers.ts';
import { freePort } from '../support/processes.ts';

/** Keeps a leader in place when a busy machine stalls it briefly. */
const NO_CHANCE_ELECTION = { 'controller.quorum.fetch.timeout.ms': '5000' };

describe('a quorum of three controllers', () => {
  let quorum: ControllerQuorum | null = null;

  afterEach(async () => {
    await quorum?.remove();
    quorum = null;
  });

  test('elects a new leader when the active controller is killed, and lets the old one rejoin', async () => {
    quorum = await ControllerQuorum.start(['ottla', 'ottla', 'ottla'], null, NO_CHANCE_ELECTION);
    const { agrees } = quorum;
    const all = agrees.bind(quorum);
    let { leader, quorum: state } = await quorum.until(all);
    expect(state.voterIds).toEqual([1, 2, 3]);
    for (let round = 0; round < 2; round++) {
      const { leaderEpoch, highWatermark } = state;
      await leader.stop('SIGKILL');
      const killed = leader;
      ({ leader, quorum: state } = await quorum.until((seen) => seen.leaderEpoch > leaderEpoch));
      expect(leader).not.toBe(killed);
      // The two remaining voters commit at least the new leader's LeaderChange record.
      ({ leader, quorum: state } = await quorum.until((seen) => seen.highWatermark > highWatermark));
      await killed.start();
      ({ leader, quorum: state } = await quorum.until(all));
      expect(state.leaderId).not.toBe(killed.nodeId);
    }
  });

  test('elects a new leader after a clean stop of the active controller', async () => {
    quorum = await ControllerQuorum.start(['ottla', 'ottla', 'ottla']);
    const first = await quorum.until(quorum.agrees.bind(quorum));
    await first.leader.stop('SIGTERM');
    const second = await quorum.until((seen) => seen.leaderEpoch > first.quorum.leaderEpoch);
    expect(second.leader).not.toBe(first.leader);
  });

  test('adds a controller with auto-join, which fetches a snapshot because the log start was deleted', async () => {
    const snapshots = { 'metadata.log.max.record.bytes.between.snapshots': '1', 'metadata.max.retention.bytes': '100' };
    quorum = await ControllerQuorum.start(['ottla'], null, snapshots);
    const [first] = quorum.controllers;
    const files = () => readdirSync(`${first!.dataPath}/__cluster_metadata-0`).join();
    await expect.poll(files, { timeout: 120_000 }).not.toContain('00000000000000000000-');
    await quorum.join('ottla', null, { 'controller.quorum.auto.join.enable': 'true' });
    const two = await quorum.until(({ voterIds }) => voterIds.length === 2);
    expect(two.quorum.voterIds).toEqual([1, 2]);
    await quorum.until(quorum.agrees.bind(quorum));
    expect(quorum.controllers[1]!.output()).toContain(
      'replaced the metadata log with a snapshot from the quorum leader',
    );
  });

  test('finds a controller that restarts on another port', async () => {
    quorum = await ControllerQuorum.start(['ottla', 'ottla', 'ottla']);
    const { leader } = await quorum.until(quorum.agrees.bind(quorum));
    const mover = quorum.controllers.find((controller) => controller !== leader)!;
    await mover.stop('SIGTERM');
    await mover.moveTo(await freePort(), quorum.controllers);
    await mover.start();
    await quorum.until((seen) => seen.ports.get(mover.nodeId) === mover.port);
    await quorum.until(quorum.agrees.bind(quorum));
  });

  test('explains why it rejects a controller of another cluster or with a duplicate node id', async () => {
    quorum = await ControllerQuorum.start(['ottla']);
    await quorum.until();
    const [only] = quorum.controllers;
    const foreign = await quorum.join('ottla', null, {}, { clusterId: 'hloYyovRSj-Y0Z7LtQuJ3A' });
    await foreign.says(`the controller at ${only!.address} belongs to another cluster`);
    await foreign.stop('SIGTERM');
    const double = await quorum.join('ottla', null, {}, { nodeId: 1 });
    await double.says('another controller with node.id 1 already leads the quorum');
    await double.stop('SIGTERM');
    await quorum.until(({ voterIds }) => voterIds.length === 1);
  });

  test('explains why a formatted controller cannot be formatted again', async () => {
    quorum = await ControllerQuorum.start(['ottla']);
    await quorum.until();
    const [only] = quorum.controllers;
    await expect(only!.format(quorum.clusterId, ['--standalone'])).rejects.toThrow('is already formatted');
    expect(await only!.format(quorum.clusterId, ['--standalone', '--ignore-formatted'])).toContain('already formatted');
    await expect(only!.format('hloYyovRSj-Y0Z7LtQuJ3A', ['--standalone', '--ignore-formatted'])).rejects.toThrow(
      /belongs to cluster/,
    );
    await expect(only!.format(quorum.clusterId, [])).rejects.toThrow('Add --standalone, --initial-controllers or');
  });
});
