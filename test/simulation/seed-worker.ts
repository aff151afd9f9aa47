/** A worker thread of `npm run sim`. It simulates each seed that it receives and posts the result. A failing seed ends the thread. */
import { parentPort, workerData } from 'node:worker_threads';
import { simulate } from './simulation.ts';

const { faultyMs, isTraced } = workerData as { readonly faultyMs?: number; readonly isTraced: boolean };
const options = {
  ...(faultyMs === undefined ? {} : { faultyMs }),
  ...(isTraced ? { trace: (text: string) => console.info(text) } : {}),
};
parentPort!.on('message', async (seed: number) => parentPort!.postMessage(await simulate({ seed, ...options })));
