/** Builds and runs the Go program in bench/go: the franz-go load generator and kfake. */
import { join } from 'node:path';
import { repositoryPath, runOrThrow, startProcess } from '../../test/support/processes.ts';
import { prepareGo, toolsOf } from '../../test/support/toolchain.ts';

/** A running server, as the clients and the measuring code see it. */
export interface Contender {
  readonly bootstrap: string;
  readonly pid: number;
  remove(): Promise<void>;
}

/** The timed part of a workload. The commands that only create or delete a topic report nothing. */
export interface Measurement {
  readonly records: number;
  readonly seconds: number;
  /** The latency of the first write to each topic that the workload created. */
  readonly firstWritesMs?: readonly number[];
}

let built: Promise<string> | undefined;

function program(): Promise<string> {
  built ??= prepareGo(join(repositoryPath, 'bench', 'go')).then((toolchain) => toolsOf(toolchain).program);
  return built;
}

export async function runGoClient(
  command: string,
  flags: Readonly<Record<string, string | number>>,
): Promise<Measurement> {
  const args = Object.entries(flags).map(([name, value]) => `-${name}=${value}`);
  return JSON.parse(await runOrThrow(await program(), [command, ...args])) as Measurement; // written by bench/go
}

/** Starts one kfake broker, which keeps its records in memory. */
export async function startKfake(): Promise<Contender> {
  const path = await program();
  return new Promise((resolve, reject) => {
    const kfake = startProcess(path, ['kfake'], {
      ownSession: true,
      onStdoutLine: (line) => {
        const { bootstrap } = JSON.parse(line) as { bootstrap: string }; // written by bench/go
        resolve({ bootstrap, pid: kfake.pid, remove: async () => void (await kfake.stop()) });
      },
    });
    void kfake.exited.then(() => reject(new Error(`kfake exited before it served: ${kfake.output()}`)));
  });
}
