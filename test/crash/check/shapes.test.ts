import { once } from 'node:events';
import { appendFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { describe, expect, type TestContext, test, vi } from 'vitest';
import { ottlaMainPath } from '../../support/clusters/brokers.ts';
import { run, temporaryFolder } from '../../support/processes.ts';

const TIMEOUT_MS = 400_000;
const ROWS = '--ids-command cat+ids';
const STORE = `${ROWS} --dependency STORE=store://shop:s3cret@127.0.0.1:PORT/shop`;
const FEED = 'paid --feed-command curl+-fsS+--unix-socket+http.sock+localhost/{id}';

// A check mostly waits.
vi.setConfig({ maxConcurrency: 6 });

/** The store appends each ID to a file. */
function store(file: string) {
  const ids = new Set();
  return createServer((socket) => {
    let staged = '';
    socket.on('error', () => undefined).setEncoding('utf8');
    socket.on('data', (text: string) => {
      const [verb, id = staged] = (text.startsWith('!') ? atob(text.slice(1)) : text).split(' ');
      if (verb === 'create' && ids.has(id)) return socket.write('duplicate');
      if (verb === 'stage') staged = id;
      else if (verb !== 'select') {
        ids.add(id);
        appendFileSync(file, `${id}\n`);
      }
      socket.write('ok');
    });
  }).listen(0, '127.0.0.1');
}

/** A plus sign stands for a space within an argument. */
async function check({ onTestFinished }: TestContext, habits: string, flags: string) {
  const { path: cwd, remove } = temporaryFolder('check');
  const server = store(join(cwd, 'ids'));
  onTestFinished(remove);
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const port = String(server.address().port);
  for (const [name, text] of Object.entries({ ids: '', sent: '', broken: '', 'store-port': port }))
    writeFileSync(join(cwd, name), text);
  const args = flags.split(' ').map((each) => each.replaceAll('+', ' ').replace('PORT', port));
  const service = [process.execPath, join(import.meta.dirname, 'shop.cjs'), ...habits.split(' ')];
  const result = await run(process.execPath, [ottlaMainPath(), 'check', ...args, '--', ...service], {
    cwd,
    timeoutMs: TIMEOUT_MS,
    ownSession: true,
  });
  const text = result.stdout + result.stderr;
  expect(text).not.toContain('s3cret');
  return { exitCode: result.exitCode, text };
}

const CASES = {
  0: [
    [
      'selects transacts',
      `orders orders.dlq ${STORE} --poison bad`,
      /wrote \d+ duplicate.*second on.*COMMIT.*poison \(met.*orders.dlq: 0 records/s,
    ],
    [
      'dead-letters',
      'orders paid',
      /^PASS.*went to "orders.dlq", which was not named.*its writes to "orders.dlq" were rejected/s,
    ],
    ['defers', 'orders paid', /^PASS.*reads "orders.retry" back.*For a record from "orders.retry"/s],
    ['dead-letters encrypts', `orders orders.dlq ${STORE}`, /No ID was visible/],
    ['stops reads-output', 'orders paid --strict', /write-rejected \(met/],
    ['breaks', 'orders paid --no-strict', /^PASS.*write-rejected decided nothing/],
    ['int64', `orders ${ROWS} --key-format int64 --no-strict`, /^PASS.*database was not tested.*--dependency/],
    ['serves', FEED, /response-overtakes-output \(met.*write-rejected \(met/s],
    ['serves outbox', `${FEED} --saved-command cat+ids --no-strict`, /^PASS.*NOT_ENOUGH_REPLICAS for [2-9]\d\./s],
  ],
  7: [
    ['continues audits', 'orders paid audit', /^FAIL: .*It is in "audit", but it is missing from "paid"/s],
    ['defers hurries', 'orders paid', /^FAIL: it commits offsets before its output is acknowledged/],
    ['ships hurries', 'orders paid', /^FAIL: it commits offsets before its output is acknowledged/],
    ['drops-refunds', 'orders,refunds paid', /^FAIL: .*\(refunds-\d offset \d+\) was lost/s],
    ['continues audits', 'orders paid', /^FAIL: it loses records when a write finally fails/],
    ['serves swallows', FEED, /^FAIL: it reports success, but loses the record when a write finally fails.*flush\(\)/s],
    ['serves hasty', FEED, /^FAIL: it responds before Kafka has the record/],
    ['serves', `${FEED} --saved-command cat+ids --timeout 30`, /^FAIL: it saves a row whose record never.*outbox/s],
    ['selects hasty', `orders ${STORE}`, /^FAIL: it commits offsets before its write to STORE/],
    ['transacts commits-inside', `orders ${STORE}`, /^FAIL: it commits offsets before its write to STORE/],
    ['selects swallows', `orders ${STORE}`, /^FAIL: it goes on after a write to STORE has failed(?!.*Spring)/s],
    ['swallows encrypts', `orders ${STORE}`, /^FAIL: it goes on after/],
    ['swallows publishes', `orders paid ${STORE}`, /^FAIL: it goes on after/],
    ['unique', `orders ${STORE}`, /duplicate key.*^FAIL: it never gets past a record that is delivered again/ms],
    ['chokes', `orders ${STORE} --poison bad`, /^FAIL: it never gets past a bad record/m],
    ['drops-batch', `orders ${STORE} --poison bad`, /^FAIL: it loses records next to a bad one/],
    [
      'parks',
      'orders paid --topic retry:1 --timeout 15',
      /^FAIL: it writes records to "retry", and skips.*fromBeginning/s,
    ],
    ['reorders', 'orders paid --id value.id --key same', /^FAIL: it reorders records/],
  ],
  8: [
    ['refuses', 'orders paid orders.dlq', /every input went to "orders.dlq".*paid: 0 records/s],
    [
      '',
      'orders --ids-command grep+-n+.+ids;true --dependency STORE=store://127.0.0.1:PORT --timeout 15',
      /printed "1:\d+".*generates its IDs/,
    ],
    ['spins', 'orders paid --timeout 15', /^INCONCLUSIVE: it is stuck.*works again after a restart/m],
    ['serves', `${FEED} --dependency STORE=store://127.0.0.1:PORT`, /the check has gaps.*--saved-command.*--no-strict/],
    ['bypasses', `orders ${STORE}`, /it bypasses the proxy in STORE/],
    ['locks', `orders ${STORE}`, /it keeps crashing after/],
    ['serves', 'paid --feed-command sleep+{id} --timeout 2', /--feed-command did not finish/],
    ['serves', `${FEED} --saved-command true --timeout 30`, /--saved-command printed the ID of no input/],
  ],
  2: [
    ['', 'paid --feed-command true', /must contain \{id\}/],
    ['', 'a b --exclude-topic b', /cannot be both named and excluded/],
    ['', 'a b --dependency store://shop:s3cret@localhost', /NAME=ADDRESS/],
    ['', `a ${STORE} --dependency STORE=PORT`, /twice/],
  ],
};

describe.skipIf(process.platform !== 'linux').concurrent('ottla check', { timeout: TIMEOUT_MS }, () => {
  for (const [code, cases] of Object.entries(CASES)) {
    test.for(cases)(`exits with ${code}: %s, %s`, async ([habits, flags, pattern], context) => {
      const { exitCode, text } = await check(context, habits, flags);
      expect(exitCode, text).toBe(Number(code));
      expect(text, text).toMatch(pattern);
    });
  }
});
