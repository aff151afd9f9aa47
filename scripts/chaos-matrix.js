// Runs the services in examples/chaos against the built broker for many seeds, and prints a table. See --help.
// The code is bundled first, because Node.js 20 cannot run TypeScript.
import { fileURLToPath } from 'node:url';
import { build } from 'rolldown';
import { isInstalled } from './is-installed.js';

const bundle = new URL('../dist/chaos-matrix/matrix.js', import.meta.url);
await build({
  input: fileURLToPath(new URL('../test/compat/delivery/matrix.ts', import.meta.url)),
  platform: 'node',
  external: (id) => isInstalled(id),
  output: { file: fileURLToPath(bundle), format: 'esm', paths: { ottla: import.meta.resolve('ottla') } },
});
await import(bundle.href);
