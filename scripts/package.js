// npm run package -- [step ...] [--platform NAME|all] [--out DIR]
// Builds the packages for Python and Java, and the archives, in dist/packages/. This file is plain JavaScript because
// it compiles scripts/packaging/ first.
import { spawnSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';

const build = fileURLToPath(new URL('build.js', import.meta.url));
const { status } = spawnSync(process.execPath, [build, '--if-stale'], { stdio: 'inherit' });
if (status === 0) await import('../dist/scripts/packaging/main.js');
else process.exitCode = status ?? 1;
