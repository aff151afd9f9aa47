import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { systemTimer } from '../../../src/base/system.ts';
import { onEnded, startNodeChild } from '../../../src/io/node-child.ts';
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
