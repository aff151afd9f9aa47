// The tarball for npm. The repository's address is added in a copy, so that the checkout stays unchanged.
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { extractSync } from 'tar';
import { manifest, root } from '../packaging/checkout.ts';
import { runTool } from './checks.ts';
import { withAbsoluteLinks } from './repository.ts';

const LOCAL = ['--ignore-scripts', '--offline', '--loglevel=warn', '--color=false', '--update-notifier=false'];

function pack({ folder, out }: { folder: string; out: string }): string {
  mkdirSync(out, { recursive: true });
  runTool('npm', ['pack', ...LOCAL, '--dry-run=false', '--pack-destination', out], folder);
  return join(out, `ottla-${manifest.version}.tgz`);
}

const pathsIn = (field: unknown): string[] =>
  typeof field === 'string' ? [field] : Object.values(field ?? {}).flatMap(pathsIn);

/** It takes the unpacked package, because npm does not report the mistakes in a tarball's manifest. */
export function checkNpmPackage(folder: string): void {
  const { main, types, bin, exports, ...rest } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  // A dry run accepts a private package.
  if (rest.private) throw new Error('npm refuses a private package. Remove "private" from package.json.');
  const missing = pathsIn([main, types, bin, exports, 'LICENSE']).filter((path) => !existsSync(join(folder, path)));
  if (missing.length > 0) throw new Error(`The tarball lacks ${missing.join(', ')}. Check "files" in package.json.`);
  const output = runTool('npm', ['publish', '--dry-run', '--tag=latest', ...LOCAL], folder);
  if (/^npm warn publish (?!.*logged in)/im.test(output)) throw new Error(`npm publish --dry-run warned:\n${output}`);
}

/** Returns the lines for the report. */
export function releaseNpm({
  repository,
  out,
  scratch,
}: {
  repository: string;
  out: string;
  scratch: string;
}): string[] {
  extractSync({ file: pack({ folder: root, out: scratch }), cwd: scratch });
  const folder = join(scratch, 'package');
  // The scripts and their tools work only in a checkout.
  const { scripts, devDependencies, ...fields } = manifest;
  const links = {
    repository: { type: 'git', url: `git+${repository}.git` },
    homepage: `${repository}#readme`,
    bugs: { url: `${repository}/issues` },
  };
  writeFileSync(join(folder, 'package.json'), `${JSON.stringify({ ...fields, ...links }, null, 2)}\n`);
  const markdown = readFileSync(join(folder, 'README.md'), 'utf8');
  writeFileSync(join(folder, 'README.md'), withAbsoluteLinks({ markdown, folder: '.', repository }));
  checkNpmPackage(folder);
  pack({ folder, out });
  return ['Passed: npm publish --dry-run, offline. The package has its licence and every entry point.'];
}
