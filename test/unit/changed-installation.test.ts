// Tests the first use of the bundle's parts after the installation changed under a running broker.
import { existsSync } from 'node:fs';
import { expect, test, vi } from 'vitest';
import { install, START } from '../support/installation.ts';

vi.setConfig({ testTimeout: 120_000 });

const withBroker = (body: string) => `${START}.then(async (broker) => {
  const { parts } = require('./load.cjs');
  const bundle = process.cwd();
  const file = path.resolve(fs.readdirSync('.').find((name) => /^ottla-\\w+\\.cjs$/.test(name)));
  process.chdir('../..');
  ${body}
  await broker.stop();
})`;

test.each([
  ['deleted', ''],
  ['replaced', `fs.mkdirSync(bundle); fs.writeFileSync(file, 'another release');`],
])('every part loads after the installation was %s', (change, replace) => {
  const { bundle, node } = install();
  const program = withBroker(`fs.rmSync(bundle, { recursive: true });
    fs.unlinkSync('node_modules');
    ${replace}
    const unused = parts.names.filter((name) => !parts.loaded.has(name));
    unused.forEach(parts.load);
    await broker.createTopic('orders');
    await broker.produce('orders', [{ value: 'a' }]);
    console.log(unused.includes('registry'), (await broker.records('orders')).length);`);
  expect(node('-e', program)).toBe('true 1');
  // Writing the caches must not bring a deleted folder back.
  expect(existsSync(bundle)).toBe(change === 'replaced');
});

test('a truncated bundle gives a message, and the part loads once the file is restored', () => {
  const program = withBroker(`const intact = fs.readFileSync(file);
    fs.truncateSync(file, 100);
    try { parts.load('registry'); } catch (error) { console.log(error.message); }
    fs.writeFileSync(file, intact);
    parts.load('registry');`);
  expect(install().node('-e', program)).toMatch(
    /^Ottla cannot load its part "registry", because .*\.cjs was changed or removed\. Reinstall Ottla and restart it\.$/,
  );
});
