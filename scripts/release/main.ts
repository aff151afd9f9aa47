// Runs the steps of a release, and records what each of them checked.
import { spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buildArchives } from '../packaging/archives.ts';
import { manifest, root } from '../packaging/checkout.ts';
import { writeTree } from '../packaging/file-tree.ts';
import { checkNoticesComplete } from '../packaging/licenses.ts';
import { buildNodeRuntime, nodeVersionOf, PLATFORMS } from '../packaging/node-runtime.ts';
import { buildRuntime } from '../packaging/runtime.ts';
import { checkSize, runTool } from './checks.ts';
import { releaseGo } from './go.ts';
import { checkMavenInputs, releaseMaven } from './maven.ts';
import { releaseNpm } from './npm.ts';
import { NODE_DOWNLOADS, officialNode, originOfSums } from './official-node.ts';
import { describePublication, parseOptions, type ReleaseOptions, USAGE } from './options.ts';
import { PYTHON, releasePython } from './pypi.ts';

const REPORT = 'REPORT.txt';
/** The report is for people. .ci/smoke, .ci/central and the test workflow read this file. */
const FACTS = 'ottla-release.json';
/** In the order of the build. The Go module pins the checksums of the archives. */
const FOLDERS = ['npm', 'python', 'archives', 'go', 'maven'] as const;

/** The user chooses `out`, so it is emptied only if it is the result of an earlier run. */
function checkReplaceable(out: string): void {
  if (!existsSync(out)) return;
  if (statSync(out).isDirectory()) {
    const names = readdirSync(out);
    if (names.every((name) => names.includes(FACTS) && [FACTS, REPORT, ...FOLDERS].includes(name))) return;
  }
  throw new Error(`${out} holds something other than a release. Pass a new or empty folder to --out.`);
}

function checkTools({ hasMaven }: ReleaseOptions): void {
  const tools = {
    npm: ['npm', '--version'],
    'Python 3.15 or later with venv': [PYTHON, '-c', 'import ensurepip, sys; assert sys.version_info >= (3, 15)'],
    ...(hasMaven && { 'Maven and a JDK': ['mvn', '--version'] }),
    Go: ['go', 'version'],
    'Rust from rustup': ['cargo', '--version'],
  };
  for (const [name, [command, ...args]] of Object.entries(tools)) {
    try {
      runTool(command!, args);
    } catch (error) {
      throw new Error(`A release needs ${name} on the PATH. ${(error as Error).message}`);
    }
  }
}

async function fetchNode({ node, platforms }: ReleaseOptions, folders: Record<string, string>): Promise<string[]> {
  if (node === 'unverified') {
    for (const platform of platforms) buildNodeRuntime(platform, folders[platform]!);
    return ["Not checked: its makers' checksums. The binaries come from a third party's npm packages."];
  }
  for (const platform of platforms) writeTree(folders[platform]!, await officialNode(node, platform));
  const origins = [...new Set(platforms.map((platform) => originOfSums(node, platform)))];
  const lines = [`Passed: the downloads for ${platforms.join(', ')} match ${origins.join(' and ')}.`];
  if (origins.every((origin) => origin.startsWith(`${NODE_DOWNLOADS}/`))) return lines;
  return [...lines, `Not checked: that these checksums are the ones at ${NODE_DOWNLOADS}.`];
}

/** Whether the core and every shard have passed on the files of this checkout. */
function hasCompletePass(): boolean {
  return spawnSync(process.execPath, ['.ci/status.ts'], { cwd: root }).status === 0;
}

/** Returns the reasons why the result must not be published. */
function gapsOf({ node, platforms, hasMaven, signingKey }: ReleaseOptions): string[] {
  return [
    node === 'unverified' && 'Node.js is not verified (--unverified-node)',
    platforms.length < PLATFORMS.length && 'platforms are missing (--platform)',
    hasMaven && signingKey === undefined && 'the Maven bundle is not signed (no --signing-key)',
    !hasCompletePass() && 'the tests have no complete pass on this tree (npm run test:full)',
  ].filter((gap) => gap !== false);
}

async function release(options: ReleaseOptions, scratch: string): Promise<void> {
  const { repository, hasMaven, group, out } = options;
  const title = `Ottla ${manifest.version} from ${describePublication(options)}`;
  const sections: string[] = [];
  function writeReport(verdict: string, { isComplete }: { isComplete: boolean }): void {
    const facts = { version: manifest.version, mavenGroup: hasMaven ? group : null, isComplete };
    writeFileSync(join(out, FACTS), `${JSON.stringify(facts)}\n`);
    writeFileSync(join(out, REPORT), `${[title, verdict, ...sections].join('\n')}\n`);
  }
  async function step(name: string, run: () => string[] | Promise<string[]>): Promise<void> {
    console.log(`\n${name}`);
    const lines = (await run()).map((line) => `  ${line}`).join('\n');
    console.log(lines);
    sections.push(`\n${name}\n${lines}`);
  }

  console.log(title);
  const nodeRuntimes = Object.fromEntries(options.platforms.map((platform) => [platform, join(scratch, platform)]));
  const nodeVersions = [...new Set(options.platforms.map(nodeVersionOf))];
  await step(`Node.js ${nodeVersions.join(' and ')}`, () => fetchNode(options, nodeRuntimes));
  mkdirSync(out, { recursive: true });
  writeReport('INCOMPLETE, do not publish: the build has not finished.', { isComplete: false });
  for (const name of FOLDERS) rmSync(join(out, name), { recursive: true, force: true });

  const runtime = join(scratch, 'runtime');
  buildRuntime(runtime);
  checkNoticesComplete(runtime);
  const inputs = { ...options, runtime, nodeRuntimes, scratch };
  const builders: Record<(typeof FOLDERS)[number], (release: typeof inputs) => string[] | Promise<string[]>> = {
    npm: releaseNpm,
    python: releasePython,
    maven: releaseMaven,
    go: releaseGo,
    archives: (folders) => {
      buildArchives(folders);
      const names = readdirSync(folders.out).filter((name) => name !== 'SHA256SUMS');
      return names.map((name) => checkSize(join(folders.out, name), { of: 'GitHub', mebibytes: 2048 }));
    },
  };
  const built = FOLDERS.filter((name) => hasMaven || name !== 'maven');
  for (const name of built) await step(`${name}/`, () => builders[name]({ ...inputs, out: join(out, name) }));
  await step('All packages', () => [
    `Not checked: that you may publish under these names, and that version ${manifest.version} is still free.`,
    `Not checked: that ${repository} serves the READMEs' links, which have GitHub's form and the tag v${manifest.version}.`,
    "Not checked: that the manual's installation steps name these packages.",
    'Not checked: that the packages run. "bash .ci/smoke FOLDER" tests them on this platform.',
  ]);
  const gaps = gapsOf(options);
  const isComplete = gaps.length === 0;
  const verdict = isComplete ? 'The release is complete.' : `REHEARSAL, do not publish: ${gaps.join('; ')}.`;
  writeReport(verdict, { isComplete });
  console.log(`\nThe files and ${REPORT} are in ${out}. Nothing was uploaded.\n${verdict}`);
}

async function main(args: string[]): Promise<void> {
  if (args.includes('--help')) return console.log(USAGE);
  const options = parseOptions(args, process.env);
  checkReplaceable(options.out);
  checkMavenInputs(options);
  checkTools(options);
  const scratch = mkdtempSync(join(tmpdir(), 'ottla-release-'));
  try {
    await release(options, scratch);
  } finally {
    rmSync(scratch, { recursive: true, force: true });
  }
}

try {
  await main(process.argv.slice(2));
} catch (error) {
  console.error(error instanceof Error ? error.message : error);
  process.exitCode = 1;
}
