import { spawn } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { run, temporaryFolder } from '../../support/processes.ts';

const node = process.execPath;
const SERVICE = join(import.meta.dirname, 'service.cjs');
const TIMEOUT_MS = 300_000;
const FILES = {
  'samples.jsonl': '\ufeff{"key":"a","value":{"id":7,"kind":"pay"}}\r\n{"key":"b","value":{"id":7,"kind":"skip"}}\r\n',
  'order.avsc': '{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}',
  'total.avsc': '{"type":"record","name":"Order","fields":[{"name":"total","type":"long"}]}',
  'seed.jsonl': '{"key":"a","value":{"total":12}}',
  'key.avsc': '"string"',
  'broken.jsonl': '{"value":1}\n{"value"\n',
};

// A check mostly waits.
vi.setConfig({ maxConcurrency: 6 });

function project({ onTestFinished }: TestContext) {
  const { path: cwd, remove } = temporaryFolder('check');
  onTestFinished(remove);
  for (const [name, text] of Object.entries(FILES)) writeFileSync(join(cwd, name), text);
  // A plus sign stands for a space within an argument.
  const args = (flags: string, words: string[]) => [
    ottlaMainPath(),
    'check',
    ...flags.split(' ').map((each) => each.replaceAll('+', ' ')),
    '--',
    ...words,
  ];
  // Each service has a session of its own, so brokers that shared one would starve.
  const check = (flags: string, ...words: string[]) =>
    run(node, args(flags, words), { cwd, timeoutMs: TIMEOUT_MS, ownSession: true });
  const pids = () => (existsSync(join(cwd, 'pids')) ? readFileSync(join(cwd, 'pids'), 'utf8').trim().split('\n') : []);
  const running = () =>
    pids()
      .filter((pid) => existsSync(`/proc/${pid}/fd/1`))
      .map(Number);
  return { cwd, args, check, running };
}

describe.skipIf(process.platform !== 'linux').concurrent('ottla check', { timeout: TIMEOUT_MS }, () => {
  test.for([
    ['plain', 'orders paid --instances 2 --brokers 3', /instance-restart \(met\).*leader-change \(met\)/s],
    ['slow', 'orders paid --id-header id', /commit-overtakes-output \(met\)/],
    ['fragile', 'orders paid --input samples.jsonl --id value.id --filter value.kind=="pay"', /was restarted/],
    ['avro', 'orders paid --schema orders-value=order.avsc --schema orders-key=key.avsc --id value.id', /in 8 exp/],
    // Two rounds with only the input of "refunds" each wait the whole timeout for a write.
    [
      'plain',
      'orders,refunds paid audit --filter topic=="orders" --id value.id --value {"id":"a","note":"{id}"} --no-strict --timeout 20',
      /^PASS.*every input of "refunds".*No input reached "audit"/,
    ],
    [
      'plain',
      'orders paid --schema orders-value=total.avsc --seed orders=seed.jsonl --filter value.total==12',
      /^PASS/,
    ],
    ['detour', 'orders paid --topic retry:1 --no-registry --exclude-topic retry', /^PASS/],
    ['file', 'orders --ids-command cat+ids --no-strict', /commit-overtakes-output \(not tried\)/],
  ] as const)('passes: %s, %s', async ([habit, flags, text], context) => {
    const { check, running } = project(context);
    const { exitCode, stdout, stderr } = await check(flags, node, SERVICE, habit);
    expect(exitCode, stdout + stderr).toBe(0);
    expect(stdout).toMatch(text);
    expect(running()).toEqual([]);
  });

  test.for([
    ['hasty', 'orders paid', /^FAIL: it commits offsets before .*: \d+ of \d+ lost.*committed offset.*Remedy: Await/s],
    ['commits-batch', 'orders paid', /^FAIL: it commits offsets before/],
    ['seeks', 'orders paid', /^FAIL: it skips uncommitted records/],
    ['file queues', 'orders --ids-command cat+ids', /^FAIL: it loses records when it crashes/],
    ['buffers', 'orders paid', /^FAIL: it commits offsets before/],
    ['commits-first', 'orders paid', /^FAIL: it commits offsets before/],
    ['file commits-first', 'orders --ids-command cat+ids', /^FAIL: it loses records when it crashes after/],
    ['swallows', 'orders paid', /^FAIL: it loses records when its writes keep failing/],
    ['fragile swallows', 'orders paid', /^FAIL: it loses records when a write gets a retriable error/],
    ['plain', 'orders paid --guarantee exactly-once', /^FAIL: it repeats records/],
    ['plain', 'orders paid --input samples.jsonl', /^FAIL: it loses records without any fault.*--filter/s],
    ['file slow hasty', 'orders --ids-command cat+ids', /^FAIL: it loses records when it crashes after a commit/],
  ] as const)('fails behind a shell: %s, %s', async ([habits, flags, text], context) => {
    const { exitCode, stdout, stderr } = await project(context).check(
      flags,
      'sh',
      '-c',
      `"$0" "$1" ${habits}; true`,
      node,
      SERVICE,
    );
    expect(exitCode, stdout + stderr).toBe(7);
    expect(stdout).toMatch(text);
  });

  test.for([
    ['crashes', 'crashes', 'paid'],
    ['stuck', 'hangs', 'paid'],
    ['no-group', 'elsewhere', 'paid'],
    ['no-output', 'rekeys', 'paid'],
    ['no-commit', 'uncommitted', 'paid'],
    ['ids-command', 'file', '--ids-command false'],
  ] as const)('is inconclusive: %s', async ([cause, habit, output], context) => {
    const { exitCode, stdout, stderr } = await project(context).check(
      `orders ${output} --json --timeout 15`,
      node,
      SERVICE,
      habit,
    );
    expect(exitCode, stdout + stderr).toBe(8);
    expect(JSON.parse(stdout)).toMatchObject({ verdict: 'INCONCLUSIVE', cause });
    if (cause === 'crashes') expect(JSON.parse(stdout).output).toContain('cannot parse the order');
    expect(stdout).not.toMatch(/chaos removed|groups seek|Start a consumer/);
  });

  test('an inconclusive result has the findings of explain', async (context) => {
    const { stdout, stderr } = await project(context).check('orders paid --timeout 15', node, SERVICE, 'uncommitted');
    expect(stdout, stderr).toMatch(/^INCONCLUSIVE.*\nNote: Group [^\n]* has committed nothing/ms);
  });

  test('gives a restart the time of the first start', async (context) => {
    const script = 'test -e pids && sleep 12; sleep 10; exec "$0" "$1" hasty';
    const { stdout, stderr } = await project(context).check(
      'orders paid --timeout 21',
      'sh',
      '-c',
      script,
      node,
      SERVICE,
    );
    expect(stdout, stderr).toMatch(/^FAIL: it commits offsets before/);
  });

  test('is inconclusive if the service never connects', async (context) => {
    const { check } = project(context);
    expect((await check('a b --timeout 2', 'sh', '-c', 'echo hello; sleep 60')).stdout).toMatch(
      /hello.*never connected/s,
    );
    expect((await check('a b', 'false')).stdout).toContain('never connected: it exited 5 times');
    expect(await check('a b', 'no-such-command')).toMatchObject({ exitCode: 8 });
  });

  test('is inconclusive if its own cluster stops responding', async (context) => {
    const script = '"$0" "$1" broker kill 2; "$0" "$1" broker kill 3; exec "$0" "$2"';
    const words = ['sh', '-c', script, node, ottlaMainPath(), SERVICE];
    const { exitCode, stdout, stderr } = await project(context).check('orders paid --brokers 3 --json', ...words);
    expect(exitCode, stdout + stderr).toBe(8);
    expect(JSON.parse(stdout)).toMatchObject({ cause: 'broker-unavailable' });
  });

  test('is inconclusive if the service survives a kill', async (context) => {
    const { check, running } = project(context);
    const { stdout, stderr } = await check(
      'orders paid',
      'sh',
      '-c',
      'test -e pids || (setsid "$0" "$1" hasty >log 2>&1 &); sleep 600',
      node,
      SERVICE,
    );
    for (const pid of running()) process.kill(pid, 'SIGKILL');
    expect(stdout, stderr).toMatch(/^INCONCLUSIVE: it survived a kill/m);
  });

  test.for(['SIGKILL', 'SIGINT'] as const)('ends the service after its own %s', async (signal, context) => {
    const { cwd, args, running } = project(context);
    const child = spawn(node, args('orders paid', ['sh', '-c', '"$0" "$1"; true', node, SERVICE]), { cwd });
    await vi.waitFor(() => expect(running()).toHaveLength(1), 60_000).finally(() => child.kill(signal));
    await vi.waitFor(() => expect(running()).toEqual([]), 10_000);
  });

  test("sends an example of the input's schema, and prints the service's output before the verdict", async (context) => {
    const flags = 'orders paid --schema orders-value=total.avsc --timeout 3s';
    const { stdout } = await project(context).check(flags, node, '-p', '"no consumer"');
    expect(stdout).toMatch(/no consumer\n\nINCONCLUSIVE: /);
  });

  test.for([
    ['orders', 'either the output topics'],
    ['orders orders', 'both an input and an output'],
    ['orders paid --input broken.jsonl', 'line 2'],
    ['orders paid --id value.(', 'record ID'],
    ['orders paid --id value.other', 'has no ID'],
    ['orders paid --schema orders-value=order.avsc --value {}', '--value'],
  ] as const)('refuses %s', async ([flags, text], context) => {
    expect(await project(context).check(flags, node, SERVICE)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining(text),
    });
  });
});
