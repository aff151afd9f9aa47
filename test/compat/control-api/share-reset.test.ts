// Resets under franz-go's share consumer. Its group has share.auto.offset.reset=latest, and it exits on any error.
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { errorOf, first, PlainClient } from '../../support/clients/plain-client.ts';
import { shareOffsets } from '../../support/clients/share-member.ts';
import { startTestkit } from '../../support/clusters/front-ends.ts';
import { runOrThrow } from '../../support/processes.ts';
import { prepareGo, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { until } from '../../support/until.ts';

const go = await prepareGo();
const ROUNDS = 5;
const SEEDS = [{ value: 'a' }, { value: 'b' }];
const config = { 'offsets.topic.num.partitions': 3, 'share.coordinator.state.topic.num.partitions': 3 };
const patiently = { timeout: 60_000, interval: 10 };

describe.skipIf(go.kind === 'missing')(suiteTitle('reset under a share consumer', go), () => {
  it.each(['broker', 'processes'] as const)('delivers each restored and new record once (%s)', async (kind) => {
    const kafka = await startTestkit(kind, { topics: [{ name: 'jobs' }], config });
    await kafka.produce('jobs', SEEDS);
    const seeded = await kafka.snapshot();
    const bootstrap = await PlainClient.open(kafka.bootstrapServers);
    const { host, port } = await until(
      () => bootstrap.send('FindCoordinator', 0, { key: 'workers' }),
      (response) => errorOf(response) === 'NONE',
    ).finally(() => bootstrap.close());
    const coordinator = await PlainClient.open(`${host}:${port}`);
    onTestFinished(() => coordinator.close());

    const count = ROUNDS * (SEEDS.length + 1);
    const output = runOrThrow(toolsOf(go).program, ['share', `${host}:${port}`, 'jobs', 'workers', String(count)]);
    const rounds = async () => {
      await vi.waitFor(async () => {
        const described = await coordinator.send('ShareGroupDescribe', 1, { groupIds: ['workers'] });
        expect(first(described, 'groups')['members']).toHaveLength(1);
      }, patiently);
      for (let round = 0; round < ROUNDS; round++) {
        await kafka.reset(seeded);
        await kafka.produce('jobs', [{ value: 'new' }]);
        await vi.waitFor(async () => expect((await shareOffsets(coordinator, 'workers'))[0]).toMatch(/ 0$/), patiently);
      }
    };
    const [printed] = await Promise.all([output, rounds()]);
    // The program releases every third offset once.
    const offsets = Array.from({ length: count }, (_, index) => SEEDS.length + index);
    const accepted = (JSON.parse(printed) as [number, number][]).sort(([a], [b]) => a - b);
    expect(accepted).toEqual(offsets.map((offset) => [offset, offset % 3 === 0 ? 2 : 1]));
  });
});
