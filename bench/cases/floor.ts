// The least that a broker in Node needs for the same bytes from the same clients: the measure for one that does all its work.
import { fileURLToPath } from 'node:url';
import { type RunningProcess, startProcess } from '../../test/support/processes.ts';
import { profileArguments } from '../harness/profile.ts';

/** What the clients, and who measures them, have to know of a server. */
export interface Contender {
  readonly bootstrap: string;
  readonly pid: number;
  remove(): Promise<void>;
}

/** bench/cases/floor-broker.ts in a process of its own. */
export async function startFloor(): Promise<Contender> {
  let answer: (port: number) => void = () => undefined;
  const port = new Promise<number>((resolve) => {
    answer = resolve;
  });
  const main = fileURLToPath(new URL('./floor-broker.js', import.meta.url));
  const floor: RunningProcess = startProcess(process.execPath, [...profileArguments(), main], {
    ownSession: true,
    onStdoutLine: (line) => answer(Number(line)),
  });
  return { bootstrap: `127.0.0.1:${await port}`, pid: floor.pid, remove: async () => void (await floor.stop()) };
}
