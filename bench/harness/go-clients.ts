/** Builds and runs the Go program in bench/go: the franz-go load generator, kfake and the replay server. */
import { join } from 'node:path';
import { startOttla } from '../../test/support/clusters/brokers.ts';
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
export function startKfake(): Promise<Contender> {
  return startGoServer(['kfake']);
}

export interface ReplayServer extends Contender {
  /** The address of the Ottla behind the replay server. Records that are to be read must be written there. */
  readonly origin: string;
  /** The number of Produce and Fetch requests whose records have passed through that Ottla. */
  forwarded(): number;
}

/** Starts the server of bench/go/replay.go in front of a new Ottla. */
export async function startReplayServer(properties: Readonly<Record<string, string>>): Promise<ReplayServer> {
  const ottla = await startOttla({ properties, ownSession: true });
  let forwarded = 0;
  try {
    const server = await startGoServer(['replay', `-bootstrap=${ottla.bootstrap}`], () => forwarded++);
    const remove = (): Promise<void> => server.remove().finally(() => ottla.remove());
    return { ...server, remove, origin: ottla.bootstrap, forwarded: () => forwarded };
  } catch (error) {
    await ottla.remove();
    throw error;
  }
}

async function startGoServer(args: readonly string[], onForwarded?: () => void): Promise<Contender> {
  const path = await program();
  return new Promise((resolve, reject) => {
    const server = startProcess(path, args, {
      ownSession: true,
      onStdoutLine: (line) => {
        const { bootstrap } = JSON.parse(line) as { bootstrap?: string }; // written by bench/go
        if (bootstrap === undefined) onForwarded?.();
        else resolve({ bootstrap, pid: server.pid, remove: async () => void (await server.stop()) });
      },
    });
    void server.exited.then(() => reject(new Error(`${args[0]} exited before it served: ${server.output()}`)));
  });
}
