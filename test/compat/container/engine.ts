// Builds the real image and gives a test file a container engine: Docker if a daemon responds, and otherwise the Podman of engine.sh,
// in a network namespace of its own. OTTLA_TEST_IMAGE names an image to use instead of building one.
// The tests remove only their own containers, volumes and networks, and keep the image localhost/ottla-test-* as a build cache.
// Podman gives a new volume to the container's user, whereas Docker leaves it to root unless the image has that folder.
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, onTestFinished } from 'vitest';
import { cachePath, repositoryPath, run, runOrThrow, startProcess } from '../../support/processes.ts';
import { type Toolchain, toolsOf, withLock } from '../../support/toolchain.ts';

type EngineName = 'docker' | 'podman';
type Options = Parameters<typeof run>[2];

const script = join(import.meta.dirname, 'engine.sh');
const SET_UP_TIMEOUT_MS = 1_200_000;
const givenImage = process.env['OTTLA_TEST_IMAGE'];
const checkout = createHash('sha256').update(repositoryPath).digest('hex').slice(0, 8);
const image = givenImage ?? `localhost/ottla-test-${checkout}:latest`;

const succeeds = async (command: string, ...args: string[]) => (await run(command, args)).exitCode === 0;

/** Test files take turns, so only the first one installs or builds. The others find the engine's cached layers. */
async function setUp(command: string, ...args: string[]): Promise<void> {
  mkdirSync(cachePath, { recursive: true });
  await withLock(join(cachePath, 'container-engine.lock'), async () => {
    await runOrThrow(command, args, { timeoutMs: SET_UP_TIMEOUT_MS });
  });
}

export async function prepareEngine(): Promise<Toolchain<EngineName>> {
  if (await succeeds('docker', 'ps', '--quiet')) return { kind: 'ready', tools: 'docker' };
  if (process.env['CI'] === 'true') await setUp('bash', script, 'install');
  if (await succeeds('bash', script, 'is-installed')) return { kind: 'ready', tools: 'podman' };
  return { kind: 'missing', what: 'Docker' };
}

/** The namespace lasts until its standard input closes, so its containers are removed even if the test process is killed. */
function openNamespace(): Promise<{ enter: string[]; env: NodeJS.ProcessEnv; close(): Promise<unknown> }> {
  const report = 'console.log(JSON.stringify({ pid: process.pid, env: process.env })); process.stdin.resume();';
  return new Promise((resolve, reject) => {
    const holder = startProcess('bash', [script, 'run', process.execPath, '-e', report], {
      stdin: true,
      onStdoutLine(line) {
        const { pid, env } = JSON.parse(line);
        const close = () => {
          holder.child.stdin!.end();
          return holder.exited;
        };
        resolve({ enter: ['nsenter', `--target=${pid}`, '--net'], env, close });
      },
    });
    void holder.exited.then(() => reject(new Error(`The container engine did not start:\n${holder.output()}`)));
  });
}

export const uniqueName = (): string => `ottla-test-${randomUUID().slice(0, 8)}`;

/** Call this once in a suite. The result works inside its tests. */
export function useEngine(toolchain: Toolchain<EngineName>) {
  let namespace: Awaited<ReturnType<typeof openNamespace>> | undefined;
  beforeAll(async () => {
    const isDocker = toolsOf(toolchain) === 'docker';
    if (givenImage === undefined) {
      await (isDocker ? setUp('docker', 'build', '--tag', image, '.') : setUp('bash', script, 'build', '.', image));
    }
    if (!isDocker) namespace = await openNamespace();
  }, SET_UP_TIMEOUT_MS);
  afterAll(() => namespace?.close());

  function onHost(command: readonly string[], options: Options = {}): Parameters<typeof run> {
    const [program, ...args] = [...(namespace?.enter ?? []), ...command];
    return [program!, args, { ...options, env: { ...(namespace?.env ?? process.env), ...options.env } }];
  }
  const host = (command: readonly string[], options?: Options) => runOrThrow(...onHost(command, options));
  const docker = (args: readonly string[], options?: Options) => host([toolsOf(toolchain), ...args], options);
  const tryDocker = (args: readonly string[], options?: Options) =>
    run(...onHost([toolsOf(toolchain), ...args], options));

  return {
    image,
    /** Runs a program where published ports and the engine's API are reachable. `options.env` adds variables. */
    host,
    docker,
    tryDocker,
    compose: (args: readonly string[], options?: Options) =>
      host([...(namespace === undefined ? ['docker', 'compose'] : ['docker-compose']), ...args], options),
    /** Starts a container that is removed after the test, and returns its name. */
    async start(flags: readonly string[] = [], args: readonly string[] = []): Promise<string> {
      const name = uniqueName();
      onTestFinished(async () => {
        // Podman's `rm --force` waits for a clean stop.
        await tryDocker(['kill', name]);
        await tryDocker(['rm', '--force', '--volumes', name]);
      });
      await docker(['run', '--detach', '--pull=never', '--name', name, ...flags, image, ...args]);
      return name;
    },
    /** Creates a volume that is removed after the test, and returns its name. */
    async volume(): Promise<string> {
      const name = uniqueName();
      await docker(['volume', 'create', name]);
      onTestFinished(async () => void (await docker(['volume', 'rm', '--force', name])));
      return name;
    },
    async logs(container: string): Promise<string> {
      const { stdout, stderr } = await tryDocker(['logs', container]);
      return stdout + stderr;
    },
  };
}
