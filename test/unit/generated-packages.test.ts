import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { expect, test } from 'vitest';
import { generatedFiles } from '../../scripts/generate-packages/files.ts';
import { startOptionFiles } from '../../scripts/generate-packages/start-options.ts';
import { MARK } from '../../scripts/generate-packages/text.ts';

const files = generatedFiles();
const paths = Object.keys(files);
const read = (path) => readFileSync(path, 'utf8').replaceAll('\r\n', '\n');

test('the generated files are up to date', () => {
  const stale = paths.filter((path) => !existsSync(path) || read(path) !== files[path]);
  expect(stale, 'Run "npm run generate".').toEqual([]);
});

test('exactly the generated files are marked as generated', () => {
  const marked = [...new Set(paths.map((path) => dirname(path)))].flatMap((folder) =>
    readdirSync(folder, { withFileTypes: true })
      .filter((entry) => entry.isFile() && read(`${folder}/${entry.name}`).includes(MARK))
      .map(({ name }) => `${folder}/${name}`),
  );
  const ofOptions = startOptionFiles();
  const ofApi = paths.filter((path) => !(path in ofOptions));
  expect(marked.sort(), 'Delete the files that are no longer generated.').toEqual(ofApi.sort());
});
