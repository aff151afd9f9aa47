// npm run release -- --repository URL
// Builds and checks everything that a release publishes. This file is plain JavaScript because it compiles
// scripts/release/ first.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const build = fileURLToPath(new URL('build.js', import.meta.url));
const { status } = spawnSync(process.execPath, [build, '--if-stale'], { stdio: 'inherit' });
if (status === 0) await import('../dist/scripts/release/main.js');
else process.exitCode = status ?? 1;
