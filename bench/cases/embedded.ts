// Times Broker.start() in a new process, as a test runner creates one for each test file. Prints the duration of the first start and the
// median of the later ones, in milliseconds.
import { median } from '../harness/bench.ts';

const ROUNDS = 9;

// Import the bundled entry point that users get, instead of the separately compiled modules.
const entry = new URL('../../bundle/index.js', import.meta.url).href;
const { Broker } = (await import(entry)) as typeof import('../../src/index.ts');
const times: number[] = [];
for (let round = 0; round < ROUNDS; round++) {
  const start = performance.now();
  const broker = await Broker.start({ port: 0, ephemeral: true });
  times.push(performance.now() - start);
  await broker.stop();
}
console.log(times[0], median(times.slice(1)));
