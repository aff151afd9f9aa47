/** Runs the set-up scripts that users of Bitnami's image mount. They usually create topics from a background job. */
import { spawnSync } from 'node:child_process';
import { log } from './output.ts';
import { entriesOf } from './volumes.ts';

/** A script may start a broker itself, which must not run the scripts again. */
const IN_SCRIPT = 'OTTLA_IMAGE_IN_INIT_SCRIPT';

export function runInitScripts(): void {
  if (process.env[IN_SCRIPT] !== undefined) return;
  for (const path of entriesOf('/docker-entrypoint-initdb.d').sort()) {
    if (!path.endsWith('.sh')) {
      log('warn', `${path} is not run, because its name does not end in .sh`);
      continue;
    }
    log('info', `running ${path}`);
    const { status } = spawnSync('bash', [path], { stdio: 'inherit', env: { ...process.env, [IN_SCRIPT]: 'true' } });
    if (status !== 0) throw new Error(`${path} failed, so the broker was not started. Correct or remove the script.`);
  }
}
