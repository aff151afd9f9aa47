import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { runToCompletion } from '../../../../src/base/steps.ts';
import { connect } from '../../../../src/index.ts';
import { sampleOf } from '../../../../src/toolkit/client/delivery/case-choice.ts';
import { Expectation } from '../../../../src/toolkit/client/delivery/expectation.ts';
import { Ledger } from '../../../../src/toolkit/client/delivery/ledger.ts';
import { clientCli } from '../../../support/clients/client-cli.ts';
import { transactionalProducer } from '../../../support/clients/open-transactions.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { fc } from '../../../support/seeded-check.ts';
import { failureOf, keyed, ROUTE, started } from './fixtures.ts';

vi.setConfig({ testTimeout: 120_000 });

test('a record is lost unless an output has it, and only exactly-once forbids a second one', async () => {
  const kafka = await started();
  await kafka.produce('orders', keyed('abc'));
  await kafka.produce('paid', keyed('aaxb'));
  await kafka.produce('dlq', keyed('c'));
  expect((await failureOf(kafka.verifyDelivery({ ...ROUTE, guarantee: 'exactly-once' }))).split('\n')).toEqual([
    'Delivery from "orders" to "paid" violates exactly-once: 1 lost, 1 repeated of 3 inputs.',
    '1 output matched no input. The one at paid-0 offset 2 has the ID "x".',
    'Lost: "c" (orders-0 offset 2) has no output.',
    'Repeated: "a" (orders-0 offset 0) has 2 outputs, at paid-0 offset 0 and paid-0 offset 1.',
  ]);
  const report = { inputs: 3, excluded: 0, outputs: 5, repeated: 1, reordered: 0, unmatched: 1, notes: [] };
  expect(await kafka.verifyDelivery({ from: 'orders', to: ['paid', 'dlq', 'dlq'] })).toEqual(report);
  expect(await kafka.verifyDelivery({ ...ROUTE, filter: 'key != "c"' })).toMatchObject({ inputs: 2, excluded: 1 });
});

test('order is checked by default for topics, and on request for a list of IDs', async () => {
  const kafka = await started();
  await kafka.produce(
    'orders',
    [1, 2].map((id) => ({ key: 'k', value: { id }, partition: 0 })),
  );
  await kafka.produce(
    'paid',
    ['2', '1'].map((id) => ({ value: 'v', headers: { id }, partition: 1 })),
  );
  const input = { from: 'orders', id: { expression: 'value.id' } };
  const check = { ...input, to: 'paid', outputId: { header: 'id' } };
  expect(await failureOf(kafka.verifyDelivery(check))).toContain(
    'Reordered: "1" (orders-0 offset 0) arrived at paid-1 offset 1, after "2" (orders-0 offset 1)',
  );
  expect(await kafka.verifyDelivery({ ...check, ordered: false })).toMatchObject({ reordered: 1 });
  await kafka.verifyDelivery({ ...input, ids: [2, '1'] });
  await kafka.verifyDelivery({ ...input, ids: [1, 2, 1, 2], ordered: true });
  expect(await failureOf(kafka.verifyDelivery({ ...input, ids: [2, 1], ordered: true }))).toContain('at ids[1]');
});

test('topics that should be copies must have the same inputs, unless one is for dead letters', async () => {
  const kafka = await started();
  const held = { orders: 'abcde', paid: 'abcde', copy: 'abcde', audit: 'abd', errors: 'abd', failed: 'a', dlq: 'abd' };
  for (const [topic, keys] of Object.entries(held)) await kafka.produce(topic, keyed(keys));
  const verify = (other, rules) => kafka.verifyDelivery({ from: 'orders', to: ['paid', other], ...rules });
  for (const other of ['audit', 'errors']) {
    expect(await failureOf(verify(other), 'OTTLA_INVALID_ARGUMENT')).toMatch(
      /share 3 inputs, but differ in 2.*Verify each alone/,
    );
  }
  expect(await verify('copy')).toMatchObject({ notes: [] });
  expect(await failureOf(verify('copy', { guarantee: 'exactly-once' }))).toContain('5 repeated');
  await kafka.createTopic('empty');
  expect(await verify('empty')).toMatchObject({
    notes: [expect.stringContaining('No input has an output in "empty"')],
  });
  expect(await verify('dlq')).toMatchObject({ repeated: 3 });
  expect(await verify('failed')).toMatchObject({ repeated: 1 });
});

test('an order that was asked for must have been compared', async () => {
  const kafka = await started();
  await kafka.produce('orders', keyed('abc'));
  await kafka.produce('paid', keyed('cba'));
  await kafka.verifyDelivery(ROUTE);
  for (const id of [undefined, { expression: 'key' }]) {
    const call = kafka.verifyDelivery({ ...ROUTE, id, ordered: true });
    expect(await failureOf(call, 'OTTLA_INVALID_ARGUMENT')).toContain('Could not verify the order');
  }
});

test('the ledger agrees with a comparison of all pairs', async () => {
  const inputLists = fc.array(fc.record({ partition: fc.nat(1), key: fc.constantFrom('a', 'b', null) }));
  const outputLists = fc.array(fc.record({ partition: fc.nat(1), id: fc.nat(9) }), { maxLength: 20, size: 'max' });
  const agrees = (inputs, outputs) => {
    const ledger = new Ledger();
    for (const [offset, { partition, key }] of inputs.entries()) {
      ledger.addInput({ topic: 'in', partition, offset }, { id: `${offset}`, key });
    }
    for (const [offset, { partition, id }] of outputs.entries())
      ledger.addOutput({ topic: 'out', partition, offset }, `${id}`);
    runToCompletion(ledger.endOutput());
    const rows = inputs.map(({ key, partition }, id) => {
      const targets = outputs.filter((each) => each.id === id).map((each) => each.partition);
      const path = key !== null && new Set(targets).size === 1 ? `${key}${partition}${targets[0]}` : id;
      return { id, path, count: targets.length, first: outputs.findIndex((each) => each.id === id) };
    });
    const found = (isCase) => {
      const cases = rows.filter(isCase).map(({ id }) => id);
      return { count: cases.length, cases: sampleOf(cases).map((id) => ({ id: `${id}` })) };
    };
    expect(runToCompletion(ledger.findings((copies) => new Expectation([]).arrivalOf(copies)))).toMatchObject({
      lost: found(({ count }) => count === 0),
      repeated: found(({ count }) => count > 1),
      reordered: found((a) => rows.some((b) => b.id > a.id && b.path === a.path && b.first < a.first)),
    });
  };
  await fc.assert(fc.property(inputLists, outputLists, agrees), { seed: 1, numRuns: 1000 });
});

test.each([{ inputsMax: 2 }, { bytesMax: 500 }])('the ledger stops at %o', (limits) => {
  const ledger = new Ledger(limits);
  const add = (offset) => ledger.addInput({ topic: 'in', partition: 0, offset }, { id: `${offset}`, key: null });
  add(0);
  add(1);
  expect(() => add(2)).toThrow('at most 2 inputs');
});

test('binary keys, long keys and 64-bit numbers stay distinct', async () => {
  const kafka = await started({ schemas: { id: { schema: '"long"' } } });
  const long = 'x'.repeat(20_000);
  await kafka.produce('orders', keyed([Buffer.of(0xff), Buffer.of(0xfe), `${long}1`, `${long}2`, '\n\u202e']));
  const message = await failureOf(kafka.verifyDelivery({ from: 'orders', ids: ['0xff', `${long}1`] }));
  expect(message).toMatch(/3 lost.*\nLost: "0xfe".*\nLost: "x{40}…" \(orders-0 offset 3.*\nLost: "\\n\\u202e"/);
  const ids = ['9007199254740992', '9007199254740993'];
  await kafka.produce(
    'paid',
    ids.map((id) => ({ value: `{"id":${id}}` })),
  );
  await kafka.produce(
    'dlq',
    ids.map((id) => ({ value: BigInt(id) })),
    { valueSchema: 'id' },
  );
  await kafka.verifyDelivery({ from: 'paid', ids, id: { expression: 'value.id' } });
  await kafka.verifyDelivery({ from: 'dlq', ids, id: { expression: 'value' } });
});

test('the check reads only committed records, and says what it could not see', async () => {
  const kafka = await started();
  await kafka.produce('orders', keyed('ab'));
  const transaction = await (await transactionalProducer(kafka.bootstrapServers, 'tx'))('paid');
  await transaction.send({ topic: 'paid', messages: keyed('ab') });
  await kafka.produce('paid', keyed('ab'));
  expect(await failureOf(kafka.verifyDelivery(ROUTE))).toMatch(
    /2 lost.*\nAn open transaction hides paid-0 from offset 0/,
  );
  await transaction.abort();
  await kafka.records('paid', { atLeast: 2, timeoutMs: 60_000 });
  expect(await kafka.verifyDelivery(ROUTE)).toMatchObject({ outputs: 2, notes: [] });
  await kafka.trimTopic('orders', { partition: 0, to: { offset: 1 } });
  await kafka.setTopicConfigs('paid', { 'cleanup.policy': 'compact' });
  expect((await kafka.verifyDelivery(ROUTE)).notes.join()).toMatch(/orders-0 before offset 1.*"paid" is compacted/);
});

test('a check whose result would mean nothing is refused', async () => {
  const kafka = await started();
  await kafka.produce('orders', keyed('ab'));
  for (const [change, text] of [
    [{ id: { expression: 'value' } }, '"v" is ambiguous: the inputs at orders-0 offset 0 and orders-0 offset 1'],
    [{ id: { header: 'id' } }, 'no header "id"'],
    [{ id: { expression: 'value.' } }, 'The record ID "value." is not valid'],
    [{ id: { expression: 'key == "a"' } }, 'not a text or a number'],
    [{ id: {} }, 'either a header or an expression'],
    [{ id: 'value.id' }, 'must be an object'],
    [{ filter: 'value.totl > 1' }, 'The filter failed on the input at orders-0 offset 0'],
    [{ filter: 'false' }, 'excludes every input'],
    [{ from: 'dlq' }, 'no committed record'],
    [{ from: [] }, 'at least one topic'],
    [{ from: [1] }, 'the name of a topic'],
    [{ from: Array(101).fill('orders') }, 'at most 100'],
    [{ to: 'orders' }, 'both an input and an output'],
    [{ to: undefined }, 'Give either'],
    [{ ids: [] }, 'Give either'],
    [{ to: undefined, ids: ['a', { id: 1 }] }, 'ids[1] is not an ID'],
    [{ to: undefined, ids: [2 ** 60] }, 'not exact'],
    [{ guarantee: 'exactly_once' }, 'Did you mean'],
  ]) {
    expect(await failureOf(kafka.verifyDelivery({ ...ROUTE, ...change }), 'OTTLA_INVALID_ARGUMENT')).toContain(text);
  }
  await failureOf(kafka.verifyDelivery({ ...ROUTE, to: 'payd' }), 'OTTLA_NOT_FOUND');
});

test('100,000 IDs fit in an HTTP call', async () => {
  const kafka = await started();
  const ids = Array.from({ length: 100_000 }, (_, index) => `${index}`.padStart(36, '0'));
  await kafka.produce('orders', keyed(ids.slice(-1)));
  const remote = await connect(kafka.bootstrapServers);
  expect(await remote.verifyDelivery({ from: 'orders', ids })).toMatchObject({ outputs: 100_000 });
});

test('the CLI reads IDs as database shells save them', async () => {
  const kafka = await started();
  const cli = clientCli('-b', kafka.bootstrapServers);
  await kafka.produce('orders', keyed('aü'));
  const input = Buffer.from('\ufeff a \r\nü\r\n\r\n', 'utf16le');
  expect(JSON.parse((await cli('verify orders --ids - --json', { input })).stdout)).toMatchObject({ outputs: 2 });
  const folder = temporaryFolder('ids');
  onTestFinished(() => folder.remove());
  const file = join(folder.path, 'ids.txt');
  writeFileSync(file, input);
  expect(JSON.parse((await cli(['verify', 'orders', '--ids', file, '--json'])).stdout)).toMatchObject({ outputs: 2 });
  const failed = await cli('verify orders --ids - --json', { input: 'a' });
  expect([failed.exitCode, JSON.parse(failed.stdout).error.code]).toEqual([7, 'OTTLA_DELIVERY_VIOLATED']);
  expect(await cli('verify orders --ids absent.txt')).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(/"absent.txt": ENOENT/),
  });
  expect((await cli('verify orders')).exitCode).toBe(2);
});

test.each([{}, { brokers: 3 }])('only what was deleted after a reset gets a note, with %o', async (options) => {
  const kafka = await started(options);
  const cli = clientCli('-b', kafka.bootstrapServers);
  for (const topic of ['orders', 'paid']) await kafka.produce(topic, keyed('xy'));
  await kafka.reset();
  await kafka.produce('orders', keyed('ab'));
  expect(await failureOf(kafka.verifyDelivery(ROUTE))).not.toContain('deleted');
  expect(await cli('verify orders paid')).toMatchObject({
    exitCode: 7,
    stdout: expect.not.stringContaining('deleted'),
  });
  await kafka.produce('paid', keyed('ab'));
  expect((await kafka.verifyDelivery(ROUTE)).notes).toEqual([]);
  expect(await cli('verify orders paid')).toMatchObject({ exitCode: 0, stderr: '' });
  await kafka.emptyTopic('paid');
  expect(await failureOf(kafka.verifyDelivery(ROUTE))).toContain('deleted from paid-0');
});
