// Builds dist/image/, which the Dockerfile copies to /opt/ottla/image.
import { cpSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'rolldown';

const source = import.meta.dirname;
const target = join(source, '../dist/image');

rmSync(target, { recursive: true, force: true });
for (const name of ['bin', 'confluent', 'install.sh', 'server.properties']) {
  cpSync(join(source, name), join(target, name), { recursive: true });
}
for (const name of ['start', 'configure', 'redpanda', 'health']) {
  await build({
    input: join(source, `launcher/${name}.ts`),
    platform: 'node',
    treeshake: { moduleSideEffects: false },
    output: { file: join(target, `${name}.cjs`), format: 'cjs' },
  });
}
