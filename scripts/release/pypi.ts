// The wheel for PyPI. The repository's address is added in a copy, so that the checkout stays unchanged.
import { appendFileSync, cpSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { root } from '../packaging/checkout.ts';
import { buildPython } from '../packaging/python.ts';
import { checkSize, runTool } from './checks.ts';
import { fileUrl, withAbsoluteLinks } from './repository.ts';

const isWindows = process.platform === 'win32';
export const PYTHON = isWindows ? 'python' : 'python3';

const PROJECT = 'packages/python';

/** Returns the copy of the project. Its build also reads files at the top of the checkout. */
function copyProject({ repository, scratch }: { repository: string; scratch: string }): string {
  const filter = (path: string): boolean => !/^(\..*|__pycache__|_runtime)$/.test(basename(path));
  for (const path of [PROJECT, 'package.json'])
    cpSync(join(root, path), join(scratch, path), { recursive: true, filter });
  const project = join(scratch, PROJECT);
  cpSync(join(root, 'LICENSE'), join(project, 'LICENSE'));
  const urls = `
[project.urls]
Source = "${repository}"
Documentation = "${fileUrl(repository, 'docs/start/python.md')}"
Changelog = "${fileUrl(repository, 'CHANGELOG.md')}"
Issues = "${repository}/issues"
`;
  appendFileSync(join(project, 'pyproject.toml'), urls);
  // The README only names the manual, because a wheel that is built from a clone has no address to link to.
  const markdown = readFileSync(join(project, 'README.md'), 'utf8').replace(/`(docs\/\S+\.md)`/g, '[$1](../../$1)');
  writeFileSync(join(project, 'README.md'), withAbsoluteLinks({ markdown, folder: PROJECT, repository }));
  return project;
}

/** Returns the lines for the report. */
export async function releasePython(release: {
  repository: string;
  runtime: string;
  out: string;
  scratch: string;
}): Promise<string[]> {
  await buildPython({ ...release, project: copyProject(release) });
  const wheel = join(release.out, readdirSync(release.out)[0]!);
  const environment = join(release.scratch, 'twine');
  runTool(PYTHON, ['-m', 'venv', environment]);
  const python = join(environment, isWindows ? 'Scripts' : 'bin', 'python');
  // Twine is not pinned, because its newest version has PyPI's current rules.
  runTool(python, ['-m', 'pip', 'install', '--quiet', '--no-compile', 'twine']);
  runTool(python, ['-m', 'twine', 'check', '--strict', wheel]);
  return ['Passed: twine check --strict.', checkSize(wheel, { of: 'PyPI', mebibytes: 100 })];
}
