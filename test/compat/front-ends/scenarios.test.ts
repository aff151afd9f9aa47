import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { isCallback, START_OPTIONS } from '../../../src/local/start/option-table.ts';
import { temporaryFolder } from '../../support/processes.ts';
import { DRIVERS, type FrontEndName, type Options, ottla } from './drivers.ts';
import { ALICE, FILES, SCENARIOS, type Scenario } from './scenarios.ts';

let snapshot: object;

beforeAll(async () => {
  const topics = [{ name: 'copied', records: [{ value: 'a' }] }];
  const broker = await ottla.Broker.start({ port: 0, ephemeral: true, topics });
  snapshot = await broker.exportSnapshot(await broker.snapshot());
  await broker.stop();
});

describe.each(Object.entries(SCENARIOS))('%s', (_, scenario) => {
  const { options, split, only = Object.keys(DRIVERS) as FrontEndName[] } = scenario;
  const placements = { directly: Object.keys(options), ...(split && { 'in the file': [], split }) };
  for (const frontEnd of only.filter((each) => canExpress(each, options))) {
    test.each(Object.entries(placements))(`${frontEnd}, %s`, (_, direct) => play(scenario, frontEnd, direct));
  }
});

function canExpress(frontEnd: FrontEndName, options: Options): boolean {
  if (frontEnd === 'start --brokers' && 'brokers' in options) return false;
  const { takes } = DRIVERS[frontEnd];
  const rows = Object.keys(options).map((name) => START_OPTIONS[name]);
  return rows.every((row) => (row.flagOnly ? takes === 'flags' : !isCallback(row) || takes === 'objects'));
}

async function play(scenario: Scenario, frontEnd: FrontEndName, direct: readonly string[]): Promise<void> {
  const { takes, start } = DRIVERS[frontEnd];
  const { path: folder, remove } = temporaryFolder('front-ends');
  const previous = process.cwd();
  process.chdir(folder);
  for (const [name, value] of Object.entries(scenario.env ?? {})) vi.stubEnv(name, value);
  onTestFinished(() => {
    vi.unstubAllEnvs();
    process.chdir(previous);
    remove();
  });
  const all = { ...scenario.file, ...scenario.options };
  // No start may use the default port, the default directory, or the image's wildcard address.
  const given: Options = {
    ...(!all.port && { port: 0 }),
    ...(!all.dataDir && !all.ephemeral && { ephemeral: true }),
    ...(!all.host && frontEnd === 'image' && { host: '127.0.0.1' }),
  };
  const file = { ...scenario.file };
  for (const [name, value] of Object.entries(scenario.options)) {
    if (direct.includes(name) && (takes !== 'flags' || START_OPTIONS[name].flag)) given[name] = value;
    else file[name] = file[name]?.concat(value) ?? value;
  }
  if (given.from && takes === 'objects') given.from = snapshot;
  const files = { ...FILES, 'snapshot.json': JSON.stringify(snapshot) };
  if (Object.keys(file).length > 0) {
    // The other front ends find the file themselves.
    if (takes !== 'flags' || frontEnd === '--managed') given.project ??= 'ottla.yaml';
    files[String(given.project ?? 'ottla.yaml')] = JSON.stringify(file, null, 2);
  }
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }

  const starting = start(given, { cwd: folder, env: process.env });
  const refusal = scenario.refusal?.({ frontEnd, given });
  if (refusal) return expect(starting).rejects.toThrow(refusal);
  const started = await starting;
  const kafka = await ottla.connect(started.bootstrapServers, { ca: started.caCertificate, ...(all.users && ALICE) });
  await scenario.verify!(kafka, { frontEnd, started, folder, given });
}
