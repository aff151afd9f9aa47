// The clone in which a reader begins, and its pages.
import { cpSync, existsSync, mkdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { manifest } from '../../../scripts/packaging/checkout.ts';
import { repositoryPath, runOrThrow } from '../../support/processes.ts';

const KEPT_TESTS = ['test/unit/docs.test.ts', 'test/unit/log/transaction-index.test.ts'];

/** After `npm run use-published`, a reader begins without a clone, and the README's broker runs in the project. */
export const isPublished = !readFileSync(join(repositoryPath, 'README.md'), 'utf8').includes('published yet');

/** The page installs the clone's tarball in place of a published package. */
export const pageText = (page: string): string =>
  readFileSync(join(repositoryPath, page), 'utf8').replace(
    /(?<=^npm install (.* )?)ottla(@\S+)?(?= |$)/gm,
    `../ottla/ottla-${manifest.version}.tgz`,
  );

/** The copy keeps only two test files, so that the README's `npm test` does not repeat the whole suite. */
export async function copyClone(target: string): Promise<void> {
  const files = await runOrThrow('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard']);
  for (const path of files.split('\0')) {
    if (path === '' || !existsSync(join(repositoryPath, path))) continue;
    // The manual names folders that hold only tests.
    mkdirSync(join(target, path, '..'), { recursive: true });
    if (path.endsWith('.test.ts') && !KEPT_TESTS.includes(path)) continue;
    cpSync(join(repositoryPath, path), join(target, path));
  }
}
