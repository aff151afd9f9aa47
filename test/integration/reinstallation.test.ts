// A broker first needs a file while `npm ci` has removed it.
import { describe, expect, test } from 'vitest';
import { canCreateLinks } from '../support/disks/symbolic-links.ts';
import { install, START } from '../support/installation.ts';

describe.runIf(canCreateLinks('junction'))('after a reinstallation (needs junctions)', { timeout: 120_000 }, () => {
  test('a required and an optional package load', () => {
    // npm empties the folder, but keeps it.
    const program = `fs.renameSync('../../node_modules', '../../away');
    fs.mkdirSync('../../node_modules');
    ${START}.then(async (broker) => {
      const produce = () => broker.produce('orders', [{ value: require('node:crypto').randomBytes(600_000) }], { compression: 'snappy' });
      const hasAddon = () => Object.keys(require.cache).some((file) => file.includes('crc32'));
      for (let count = 0; count < 2; count++) await broker.produce('orders', [{ value: Buffer.alloc(600_000) }]);
      await produce().catch((error) => console.log(error.message));
      fs.rmdirSync('../../node_modules');
      fs.renameSync('../../away', '../../node_modules');
      while (!(await produce().then(hasAddon, () => false))) await timers.promises.setTimeout(200);
      console.log('loaded');
      await broker.stop();
    })`;
    expect(install().node('-e', program)).toMatch(/"snappy" cannot be loaded.*\nloaded/);
  });

  test('compaction resumes', () => {
    const program = `const logger = { error(message) { console.log(message); fs.copyFileSync('away', 'compaction-worker.js'); } };
    const topics = [{ name: 'orders', configs: { 'cleanup.policy': 'compact', 'segment.ms': '1' } }];
    const options = { port: 0, dataDir: 'data', topics, logger, config: { 'log.cleaner.backoff.ms': 10 } };
    fs.renameSync('compaction-worker.js', 'away');
    require('./load.cjs').Broker.start(options).then(async (broker) => {
      for (let count = 0; count < 4; count++) await broker.produce('orders', [{ key: 'a', value: 'a', timestamp: Date.now() - 100 + 10 * count }]);
      while ((await broker.records('orders')).length === 4) await timers.promises.setTimeout(50);
      console.log('compacted');
      await broker.stop();
    });`;
    expect(install().node('-e', program)).toMatch(/compaction failed.*\ncompacted/);
  });
});
