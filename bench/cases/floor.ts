// Starts the "floor", a bare Node program that shows the minimum cost of serving the same clients and bytes in Node.js.
import { fileURLToPath } from 'node:url';
import { type RunningProcess, startProcess } from '../../test/support/processes.ts';
import { profileArguments } from '../harness/profile.ts';

/** A running server, as the clients and the measuring code see it. */
export interface Contender {
  readonly bootstrap: string;
  readonly pid: number;
  remove(): Promise<void>;
}

/** Starts floor-broker.ts in a separate process. If `segmentPath` is given, every topic serves that file. */
export async function startFloor(segmentPath?: string): Promise<Contender> {
  let answer: (port: number) => void = () => undefined;
  const port = new Promise<number>((resolve) => {
    answer = resolve;
  });
  const main = fileURLToPath(new URL('./floor-broker.js', import.meta.url));
  const args = segmentPath === undefined ? [] : [segmentPath];
  const floor: RunningProcess = startProcess(process.execPath, [...profileArguments(), main, ...args], {
    ownSession: true,
    onStdoutLine: (line) => answer(Number(line)),
  });
  return { bootstrap: `127.0.0.1:${await port}`, pid: floor.pid, remove: async () => void (await floor.stop()) };
}
