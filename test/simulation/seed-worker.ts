/** A worker thread of `npm run sim`. It simulates each seed that it receives, and posts the result or the error. */
import { parentPort, workerData } from 'node:worker_threads';
import { type SimulationOptions, simulate } from './simulation.ts';

const { isTraced, ...given } = workerData as Omit<SimulationOptions, 'seed' | 'trace'> & { readonly isTraced: boolean };
const options = { ...given, ...(isTraced ? { trace: (text: string) => console.info(text) } : {}) };
parentPort!.on('message', async (seed: number) => {
  const result = await simulate({ seed, ...options }).catch((error: unknown) => error);
  // The main thread may exit when it gets the result, so the trace must reach it first.
  process.stdout.write('', () => parentPort!.postMessage(result));
});
