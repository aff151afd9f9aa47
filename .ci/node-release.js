// `node .ci/node-release.js MAJOR` prints a PATH whose `node` has that major version. It tries the current PATH and the folder in
// OTTLA_NODE_<major>, and otherwise installs the release from conda-forge into .cache/.
import { spawnSync } from 'node:child_process';
import { delimiter, resolve } from 'node:path';

const major = process.argv[2];
const variable = `OTTLA_NODE_${major}`;
const prefix = resolve('.cache', `node-${major}`);
const folders = [process.env[variable], resolve(prefix, 'bin')].filter(Boolean);
const paths = [process.env.PATH, ...folders.map((folder) => `${folder}${delimiter}${process.env.PATH}`)];

/** @param {string} PATH */
const hasRelease = (PATH) =>
  spawnSync('node', ['--version'], { env: { ...process.env, PATH }, encoding: 'utf8' }).stdout?.startsWith(
    `v${major}.`,
  );

if (!paths.some(hasRelease)) {
  spawnSync('micromamba', ['create', '-y', '-q', '-p', prefix, '-c', 'conda-forge', `nodejs=${major}`], {
    stdio: ['ignore', 2, 2],
  });
}
const path = paths.find(hasRelease);
if (path === undefined) {
  console.error(
    `This shard needs Node.js ${major}. Set ${variable} to the folder of its executable, or install micromamba.`,
  );
  process.exit(1);
}
console.log(path);
