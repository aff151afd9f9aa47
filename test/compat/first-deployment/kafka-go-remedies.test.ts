// kafka-go's Reader sends the same Metadata request as kafkajs, but needs another remedy.
import { join } from 'node:path';
import { Broker } from 'ottla';
import { describe, expect, it, onTestFinished } from 'vitest';
import { prepareGo, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { FOLDER, startHost } from './libraries.ts';

const go = await prepareGo(join(FOLDER, 'go'));

describe.skipIf(go.kind === 'missing')(suiteTitle('the errors that are injected into kafka-go', go), () => {
  it.each([
    ['join', {}, /Reader ignores .* before the application starts\.$/],
    ['join', { emulate: '3.9' }, /Reader ignores/],
    ['write', {}, /WriteMessages.*or retry/],
    ['write', { emulate: '2.8' }, /WriteMessages.*or retry/],
  ] as const)('a %s with %j gets a remedy that works', async (step, options, remedy) => {
    const config = { 'ottla.instant.visibility.enable': true, 'group.initial.rebalance.delay.ms': 0 };
    const kafka = await Broker.start({ port: 0, ephemeral: true, shortcuts: false, config, ...options });
    onTestFinished(() => kafka.stop());
    const host = startHost([toolsOf(go).program, 'kafka-go']);
    onTestFinished(host.stop);
    const run = (topic: string) => host.run({ steps: [step], retries: 0 }, { address: kafka.bootstrapServers, topic });
    await kafka.createTopic('created');
    // This loads the coordinator, after whose errors kafka-go would back off for 5 seconds.
    await kafka.seek('other', { topic: 'created', to: 'latest' });

    expect(await run('missing')).not.toBe('ok');
    const { findings } = await kafka.explain();
    expect(findings.find(({ cause }) => cause === 'injected-error')?.remedy).toMatch(remedy);
    expect(await run('created')).toBe('ok');
  });
});
