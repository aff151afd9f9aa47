// A Makefile that uses an installed Ottla in place of `docker compose up -d`.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { isRunning } from '../../src/io/process-identity.ts';
import { freePort, run, temporaryFolder } from './processes.ts';

const MAKEFILE = `
test:
\t"$(CLI)" start --detach --port $(PORT) --topic orders
\t"$(CLI)" start --detach --port $(PORT) --topic orders
\tuntil "$(CLI)" kafka-cluster api-versions --bootstrap-server localhost:$(PORT) >/dev/null; do sleep 1; done
\techo hello | "$(CLI)" kafka-console-producer --bootstrap-server localhost:$(PORT) --topic orders
\t"$(CLI)" kafka-console-consumer --bootstrap-server localhost:$(PORT) --topic orders --from-beginning --max-messages 1
\t"$(CLI)" stop
`;

export async function expectMakefileToWork(ottla: string, env: NodeJS.ProcessEnv): Promise<void> {
  const { path: cwd, remove } = temporaryFolder('makefile');
  writeFileSync(join(cwd, 'Makefile'), MAKEFILE);
  const port = await freePort();
  try {
    const args = ['--silent', `CLI=${ottla}`, `PORT=${port}`];
    const { exitCode, stdout, stderr } = await run('make', args, { cwd, env, timeoutMs: 300_000 });
    expect(exitCode, stderr).toBe(0);
    const pid = Number(/process id +(\d+)/.exec(stderr)?.[1]);
    expect(stderr).toContain(`already serves port ${port} (process ${pid})`);
    expect(stdout).toBe(`hello\nStopped Ottla at localhost:${port} (process ${pid}).\n`);
    expect(isRunning({ pid, startTime: null, seenMs: Date.now() })).toBe(false);
    expect((await run(ottla, ['status'], { cwd, env })).exitCode).toBe(3);
  } finally {
    await run(ottla, ['stop'], { cwd, env });
    remove();
  }
}
