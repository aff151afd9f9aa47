import { EventEmitter } from 'node:events';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { systemTimer } from '../../../src/base/system.ts';
import { onEnded, startNodeChild } from '../../../src/io/node-child.ts';
import { VirtualTime } from '../../support/disks/logs.ts';
import { temporaryFolder } from '../../support/processes.ts';

test("a child's end is reported after its last output and message, even without a close event", async () => {
  const { path, remove } = temporaryFolder('child-end');
  onTestFinished(remove);
  const script = join(path, 'child.cjs');
  writeFileSync(script, "process.stdout.write('x'.repeat(1e6), () => process.send('last', () => process.exit(3)));");
  const child = startNodeChild(script, [], { execArgv: [], stdio: ['ignore', 'pipe', 'pipe', 'ipc'] });
  const { emit } = child;
  child.emit = (name, ...rest) => name !== 'close' && emit.call(child, name, ...rest);
  const seen = { bytes: 0, message: null };
  child.stdout.on('data', (chunk) => (seen.bytes += chunk.length));
  child.on('message', (message) => (seen.message = message));
  await new Promise((resolve) => onEnded(child, systemTimer, resolve));
  expect([seen, child.exitCode]).toEqual([{ bytes: 1e6, message: 'last' }, 3]);
});

/** As in Node.js, the child's `close` is emitted by the first listener of whichever event comes last. */
function fakeChild() {
  const stream = () => Object.assign(new EventEmitter(), { closed: false });
  const child = Object.assign(new EventEmitter(), {
    exitCode: null,
    signalCode: null,
    stdout: stream(),
    stderr: stream(),
  });
  let remaining = 3;
  const count = () => --remaining === 0 && child.emit('close');
  for (const name of ['stdout', 'stderr']) child[name].on('close', count);
  const finish = (part) => {
    if (part !== 'exit') return Object.assign(child[part], { closed: true }).emit('close');
    Object.assign(child, { exitCode: 1 }).emit('exit');
    return count();
  };
  return { child, finish };
}

test.each(['stdout stderr exit', 'stdout exit stderr', 'exit stderr stdout'])(
  "a child's end is reported once, in the order %s",
  (order) => {
    const [{ child, finish }, time, listener] = [fakeChild(), new VirtualTime(), vi.fn()];
    onEnded(child, time, listener);
    for (const part of order.split(' ')) finish(part);
    time.advance(60_000);
    expect(listener).toHaveBeenCalledOnce();
  },
);

test.each(['exit', 'close'])('an end is not reported if an earlier listener of %s cancels the call', (event) => {
  const [{ child, finish }, time, listener] = [fakeChild(), new VirtualTime(), vi.fn()];
  child.on(event, () => cancel());
  const cancel = onEnded(child, time, listener);
  for (const part of ['stdout', 'stderr', 'exit']) finish(part);
  time.advance(60_000);
  expect(listener).not.toHaveBeenCalled();
});
