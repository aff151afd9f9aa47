// Compares the Python package's API with that of a release, using griffe. A shallow clone lacks the release.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { repositoryPath, runOrThrow, temporaryFolder } from '../../support/processes.ts';
import { firstMissing, preparePython, suiteTitle, toolsOf } from '../../support/toolchain.ts';

const RELEASE = '95cfd12';
const SOURCE = 'packages/python/src';
const what = await firstMissing([{ what: `commit ${RELEASE}`, command: 'git', args: ['cat-file', '-e', RELEASE] }]);
const griffe =
  what === null ? await preparePython(join(import.meta.dirname, 'griffe/requirements.txt')) : { kind: 'missing', what };

describe.skipIf(griffe.kind === 'missing')(suiteTitle('the Python API', griffe), () => {
  let folder: ReturnType<typeof temporaryFolder>;
  const program = join(import.meta.dirname, 'griffe/breaking_changes.py');
  const breakingChanges = (source: string) =>
    runOrThrow(toolsOf(griffe).python, [program, join(folder.path, SOURCE), source]);

  beforeAll(async () => {
    folder = temporaryFolder('griffe');
    await runOrThrow('git', ['archive', '-o', join(folder.path, 'old.tar'), RELEASE, SOURCE], { cwd: repositoryPath });
    await runOrThrow('tar', ['-xf', 'old.tar'], { cwd: folder.path });
  });
  afterAll(() => folder.remove());

  test(`is compatible with release ${RELEASE}`, async () => {
    expect(await breakingChanges(join(repositoryPath, SOURCE))).toBe('');
  });

  test('would be incompatible with a renamed parameter', async () => {
    const changed = join(folder.path, 'changed');
    cpSync(join(repositoryPath, SOURCE), changed, { recursive: true, filter: (path) => !path.endsWith('_runtime') });
    const file = join(changed, 'ottla/_control/plain.py');
    writeFileSync(file, readFileSync(file, 'utf8').replace('def kill(self, node_id', 'def kill(self, broker'));
    expect(await breakingChanges(changed)).toMatch(/kill.*node_id.*removed/);
  });
});
