// A data directory is often inside a repository, so it may come with a clone, and may be committed by accident.
import * as fs from 'node:fs';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { Broker } from '../../../src/index.ts';
import { NodeFileSystem } from '../../../src/io/node-file-system.ts';
import { canCreateLinks } from '../../support/disks/symbolic-links.ts';
import { temporaryFolder } from '../../support/processes.ts';

const ZERO = '0'.repeat(20);
const MINE = 'This file belongs to the user, and is not a part of any log.\n'.repeat(3);
let folder: ReturnType<typeof temporaryFolder>;
let dataDir: string;
let outside: string;

beforeEach(() => {
  folder = temporaryFolder('cloned');
  dataDir = join(folder.path, 'data');
  outside = join(folder.path, 'outside');
  fs.mkdirSync(outside);
});
afterEach(() => folder.remove());

function link(name: string, target: string): void {
  fs.mkdirSync(dirname(join(dataDir, name)), { recursive: true });
  fs.rmSync(join(dataDir, name), { force: true });
  fs.symlinkSync(join(outside, target), join(dataDir, name));
}

/** Runs a broker, adds a record, and returns the number of records. */
async function run(options = {}): Promise<number> {
  await using kafka = await Broker.start({ port: 0, dataDir, ...options });
  await kafka.produce('t', [{ value: 'a' }]);
  return (await kafka.records('t')).length;
}

const files = () =>
  fs
    .readdirSync(dataDir, { recursive: true, encoding: 'utf8' })
    .filter((name) => fs.statSync(join(dataDir, name)).isFile());

describe.runIf(canCreateLinks('file'))('with links (needs symbolic links)', () => {
  test.each([
    ['mine', { tls: true }],
    ['missing', { brokers: 2 }],
  ])('no temporary or new file is written through a link to the file "%s"', async (target, options) => {
    fs.writeFileSync(join(outside, 'mine'), MINE);
    await run(options);
    const names = files();
    fs.rmSync(dataDir, { recursive: true });
    for (const name of names.filter((each) => !dirname(each).endsWith('-0'))) link(`${name}.tmp`, target);
    for (const name of names.filter((each) => /bootstrap|gitignore/.test(each))) link(name, target);
    link('.lock', 'missing');
    await run(options);
    for (const name of names) link(`${name}.tmp`, target);
    expect(await run(options)).toBe(2);
    expect(fs.readdirSync(outside)).toEqual(['mine']);
    expect(fs.readFileSync(join(outside, 'mine'), 'utf8')).toBe(MINE);
  });

  test.each([`${ZERO}.log`, `${ZERO}.index`, `${ZERO}.timeindex`, `${ZERO.slice(1)}1.snapshot`])(
    'recovery does not change the file that %s links to',
    async (name) => {
      fs.writeFileSync(join(outside, 'mine'), MINE);
      await run();
      fs.rmSync(join(dataDir, '.kafka_cleanshutdown'));
      link(`t-0/${name}`, 'mine');
      await run();
      expect(fs.readFileSync(join(outside, 'mine'), 'utf8')).toBe(MINE);
    },
  );

  test('data whose files are all links, as in a build sandbox, opens whole', async () => {
    await run();
    const contents = files().map((name, index) => {
      fs.renameSync(join(dataDir, name), join(outside, String(index)));
      link(name, String(index));
      return fs.readFileSync(join(dataDir, name));
    });
    expect([await run(), await run()]).toEqual([2, 3]);
    expect(contents.map((_, index) => fs.readFileSync(join(outside, String(index))))).toEqual(contents);
  });

  test.each([
    ['.', 'data'],
    ['t-0', 't-0'],
    [`t-0/${ZERO}.log`, `${ZERO}.log`],
  ])('"%s" can be moved to another disk and linked', async (name, target) => {
    await run();
    fs.renameSync(join(dataDir, name), join(outside, target));
    link(name, target);
    expect(await run()).toBe(2);
    expect(fs.lstatSync(join(dataDir, name)).isSymbolicLink()).toBe(true);
  });

  test.each([`${ZERO}.log`, `${ZERO}.txnindex`])('a link to %s on an unmounted disk is not replaced', (name) => {
    link(name, `unmounted/${name}`);
    expect(() => new NodeFileSystem().open(join(dataDir, name), 'write').close()).toThrow('ENOENT');
    expect(fs.lstatSync(join(dataDir, name)).isSymbolicLink()).toBe(true);
  });
});

test.each([{ tls: true }, { brokers: 2 }])('a .gitignore that %j wrote can be deleted for good', async (options) => {
  await run(options);
  expect(fs.readFileSync(join(dataDir, '.gitignore'), 'utf8')).toMatch(/^\*$/m);
  fs.rmSync(join(dataDir, '.gitignore'));
  await run(options);
  for (const path of [folder.path, dataDir]) expect(fs.readdirSync(path)).not.toContain('.gitignore');
});
