// A bundler copies the loader into its own output, and leaves behind the files that the loader reads.
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { rolldown } from 'rolldown';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryPath, temporaryFolder } from '../support/processes.ts';

test.each([
  ['cjs', 'app.cjs'],
  ['esm', 'app.mjs'],
] as const)('a bundle in the format %s says to keep the package external', async (format, name) => {
  const folder = temporaryFolder('bundler');
  onTestFinished(() => folder.remove());
  const file = join(folder.path, name);
  const input = join(repositoryPath, 'dist', 'bundle', 'index.js');
  const bundle = await rolldown({ input, platform: 'node', logLevel: 'silent' });
  await bundle.write({ file, format }).finally(() => bundle.close());

  const { stderr } = spawnSync(process.execPath, [file], { encoding: 'utf8' });
  expect(stderr).toMatch(/^Error: Ottla cannot find .* keep the package "ottla" external/m);
  expect(stderr).toContain("code: 'OTTLA_START_FAILED'");
});
