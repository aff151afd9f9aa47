// Runs each pattern with real clients, and judges the evidence several times a second. OTTLA_RECORD=1 also stores it for `npm test`.
// A healthy pattern must get no warning in the log, no command that discards something, and no problem other than `no-members`, at any
// moment. A job or console tool must end with `no-members` as a note, and a troubled pattern with its cause.
import { afterAll, test, vi } from 'vitest';
import type { GroupCase } from '../../../src/toolkit/control-api/explain/group-case.ts';
import { groupFindings } from '../../../src/toolkit/control-api/explain/group-findings.ts';
import { suiteTitle } from '../../support/toolchain.ts';
import { readSamples, type Samples, writeSamples } from '../../unit/control-api/explain/recordings/stored-samples.ts';
import { RUNS } from './patterns.ts';
import { sampleWhile } from './sampler.ts';
import { openStage, prepareProgram } from './stage.ts';
import { expectVerdict, labelOf } from './verdict.ts';

// The runs mostly wait. Many more at once would delay the brokers, which share this process.
vi.setConfig({ maxConcurrency: 30 });

/** The causes depend on the time, so evidence that has only aged is stored again after this long. */
const AGING_MS = 2000;

const commands = new Map();
for (const program of new Set(RUNS.map((run) => run.program))) commands.set(program, await prepareProgram(program));
const recorded: Samples = {};

/** A sample is new if its findings differ from those of the previous one, or its evidence does in more than numbers. */
function withoutRepeats(samples: readonly GroupCase[]): GroupCase[] {
  let kept = { shape: '', nowMs: 0 };
  return samples.filter((sample) => {
    const evidence = JSON.stringify(sample, (key, value) =>
      typeof value === 'number' && key !== 'returnCount' ? 0 : key === 'isWaiting' ? undefined : value,
    );
    const findings = groupFindings(sample);
    const shape = `${labelOf(findings)} ${findings.map(({ remedy }) => remedy).join()} ${evidence}`;
    if (shape === kept.shape && sample.nowMs - kept.nowMs < AGING_MS && sample !== samples.at(-1)) return false;
    kept = { shape, nowMs: sample.nowMs };
    return true;
  });
}

for (const { title, pattern, program } of RUNS) {
  const toolchain = commands.get(program);
  test.skipIf(toolchain.kind !== 'ready').concurrent(suiteTitle(title, toolchain), async (context) => {
    const stage = await openStage(commands, program, pattern.partitions);
    context.onTestFinished(stage.close);
    context.onTestFailed(() => console.error(stage.output()));
    const { cluster, group, samples } = stage;
    await sampleWhile(pattern.play(stage), cluster, group, samples);
    recorded[title] = withoutRepeats(samples);
    expectVerdict(
      pattern,
      samples.map((sample) => groupFindings(sample)),
    );
    if (pattern.trouble === undefined) context.expect(stage.warnings).toEqual([]);
  });
}

afterAll(() => {
  if (process.env['OTTLA_RECORD'] !== '1') return;
  const all = { ...readSamples(), ...recorded };
  writeSamples(Object.fromEntries(RUNS.map(({ title }) => [title, all[title]!])));
});
