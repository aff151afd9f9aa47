// Runs `ottla check` on a service of each client library, and prints a table of verdicts and times. See --help.
// The code is bundled first, because Node.js 20 cannot run TypeScript.
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { isInstalled } from './is-installed.js';

const bundle = new URL('../dist/check-matrix/matrix.js', import.meta.url);
await build({
  input: fileURLToPath(new URL('../test/compat/check-libraries/matrix.ts', import.meta.url)),
  platform: 'node',
  external: (id) => isInstalled(id),
  output: { file: fileURLToPath(bundle), format: 'esm', paths: { ottla: import.meta.resolve('ottla') } },
});
await import(bundle.href);
