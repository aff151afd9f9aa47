// How long Broker.start() takes in a process of its own, as each file of tests has one. Prints the milliseconds of the first time and the
// median of some more.
import { median } from '../harness/bench.ts';

const ROUNDS = 9;

// As users load it: the package's entry, which is not among the compiled modules.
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
