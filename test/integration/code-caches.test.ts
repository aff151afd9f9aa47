// Tests when and where scripts/load.cjs writes code caches. A process that leaves a cache unchanged has accepted it.
import { chmodSync, linkSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { cachesOf, install, START } from '../support/installation.ts';

vi.setConfig({ testTimeout: 120_000 });

const START_AND_STOP = `${START}.then((broker) => broker.stop())`;
const hasModes = process.platform !== 'win32';
const KILL = `process.kill(process.pid, 'SIGKILL')`;

test('a start replaces the thin cache of --version, and later starts have nothing to save', () => {
  const { bundle, node } = install();
  node('main.cjs', '--version');
  const [thin] = cachesOf('core', bundle);
  node('-e', START_AND_STOP);
  expect(cachesOf('core', bundle)[0]!.size).toBeGreaterThan(1.3 * thin!.size);
  const listeners = `process.listenerCount('exit')`;
  expect(node('-p', `const before = ${listeners}; require('./load.cjs'); ${listeners} - before`)).toBe('0');
});

test('a worker that is killed right after the start leaves a complete cache', () => {
  const { bundle, node } = install();
  node('-e', `${START}.then(() => ${KILL})`);
  const written = cachesOf('core', bundle);
  expect(written).toHaveLength(1);
  node('-e', START_AND_STOP);
  expect(cachesOf('core', bundle)).toEqual(written);
});

test('the cache of a part is written while the process runs', () => {
  const { bundle, node } = install();
  const isWritten = `fs.readdirSync('.').some((name) => /avro.*cache$/.test(name))`;
  node('-e', `require('./load.cjs').parts.load('avro'); setInterval(() => ${isWritten} && ${KILL}, 50)`);
  expect(cachesOf('avro', bundle)).toHaveLength(1);
});

test("processes with different V8 flags keep each other's caches", () => {
  const { bundle, node } = install();
  const runBoth = () => {
    for (const flags of [[], ['--expose-gc']]) node(...flags, 'main.cjs', '--version');
    return cachesOf('core', bundle);
  };
  const written = runBoth();
  expect(written).toHaveLength(2);
  expect(runBoth()).toEqual(written);
});

test("replacing a cache leaves its hard link in pnpm's store unchanged", () => {
  const { bundle, node } = install();
  node('main.cjs', '--version');
  const { path } = cachesOf('core', bundle)[0]!;
  writeFileSync(path, 'rejected');
  linkSync(path, join(bundle, 'stored'));
  node('main.cjs', '--version');
  expect(readFileSync(path).length).toBeGreaterThan(10_000);
  expect(readFileSync(join(bundle, 'stored'), 'utf8')).toBe('rejected');
});

test("sandboxes like Jest's leak no descriptor, and write caches although their process never exits", () => {
  const { bundle, node } = install();
  const program = `const loader = '(exports, require, module, __dirname) => {' + fs.readFileSync('load.cjs') + '}';
    const counts = [1, 2, 3].map(() => {
      const { versions, version, platform, arch, env, pid, getBuiltinModule } = process;
      const copy = { versions, version, platform, arch, env, pid, getBuiltinModule, once() {} };
      vm.runInNewContext(loader, { process: copy })({}, require, {}, process.cwd());
      const firstFree = fs.openSync('load.cjs');
      fs.closeSync(firstFree);
      return [firstFree, process.listenerCount('exit')].join();
    });
    new Set(counts).size`;
  expect(node('-p', program)).toBe('1');
  expect(cachesOf('core', bundle)).toHaveLength(1);
});

describe('a read-only installation', () => {
  // Permissions do not stop root. The test of the archives uses a read-only mount.
  const program = `const write = fs.writeFileSync;
    fs.writeFileSync = (path, ...rest) => {
      if (String(path).startsWith(process.cwd())) throw Object.assign(new Error(), { code: 'EROFS' });
      write(path, ...rest);
    };
    ${START_AND_STOP}`;

  test("uses the user's cache folder, but not a file that others can change", () => {
    const { userCache, node } = install();
    // The build of an image may leave a thin cache in the installation.
    node('main.cjs', '--version');
    node('-e', program);
    const written = cachesOf('core', userCache);
    node('-e', program);
    expect(cachesOf('core', userCache)).toEqual(written);
    expect(written).toHaveLength(1);
    if (!hasModes) return;
    chmodSync(written[0]!.path, 0o666);
    node('-e', program);
    expect(cachesOf('core', userCache)).not.toEqual(written);
  });

  test.runIf(hasModes)('writes nothing into a world-writable folder (needs file modes)', () => {
    const { userCache, node } = install();
    mkdirSync(userCache, { recursive: true });
    chmodSync(userCache, 0o777);
    node('-e', program);
    expect(readdirSync(userCache)).toEqual([]);
  });
});

test.runIf(hasModes).each(['.', '..', '../..'])(
  'OTTLA_CACHE_DIR is not used if others can write to code-cache/%s (needs file modes)',
  (shared) => {
    const { userCache, node } = install();
    const program = `process.env.OTTLA_CACHE_DIR = ${JSON.stringify(join(userCache, '..'))};
    let isCached = false;
    vm.Script = new Proxy(vm.Script, {
      construct(Script, [source, options]) {
        isCached ||= options?.cachedData !== undefined;
        return new Script(source, options);
      },
    });
    require('./load.cjs');
    isCached`;
    node('-p', program);
    expect(node('-p', program)).toBe('true');
    const written = cachesOf('core', userCache);
    chmodSync(join(userCache, shared), 0o777);
    expect(node('-p', program)).toBe('false');
    expect(cachesOf('core', userCache)).toEqual(written);
  },
);

test('the start that writes the caches and two starts that read them share no id', () => {
  const { bundle, node } = install();
  const ids = ['a', 'b', 'c'].flatMap((dataDir) => {
    const options = JSON.stringify({ port: 0, dataDir, topics: [{ name: 'orders' }] });
    node('-e', `require('./load.cjs').Broker.start(${options}).then((broker) => broker.stop())`);
    const texts = ['meta.properties', 'orders-0/partition.metadata'].map((name) =>
      readFileSync(join(bundle, dataDir, name)),
    );
    return texts.join('\n').match(/(?<=cluster\.id=|directory\.id=|topic_id: ).+/g) ?? [];
  });
  expect(new Set(ids).size).toBe(9);
});
