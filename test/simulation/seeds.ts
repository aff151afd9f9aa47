/** Simulates a range of seeds and sums up their results. */
import type { SimulationResult } from './simulation.ts';

export interface SeedsOptions {
  readonly first: number;
  readonly seedsMax: number;
  /** No further seed starts once the finished ones add up to this much virtual time. */
  readonly virtualMsMax: number;
  /** The simulators run concurrently, each with one seed at a time. One that has reported a failure itself returns null. */
  readonly simulators: readonly ((seed: number) => Promise<SimulationResult | null>)[];
}

export interface SeedsResult {
  readonly virtualMs: number;
  readonly counts: ReadonlyMap<string, number>;
  readonly faults: ReadonlyMap<string, number>;
}

export async function simulateSeeds(options: SeedsOptions): Promise<SeedsResult> {
  const { first, seedsMax, virtualMsMax, simulators } = options;
  let virtualMs = 0;
  let seed = first;
  const counts = new Map<string, number>();
  const faults = new Map<string, number>();
  const simulateInTurn = async (simulate: (seed: number) => Promise<SimulationResult | null>): Promise<void> => {
    while (seed < first + seedsMax && virtualMs < virtualMsMax) {
      const result = await simulate(seed++);
      if (result === null) continue;
      virtualMs += result.virtualMs;
      addUp(counts, Object.entries(result.counts));
      addUp(faults, result.faults);
    }
  };
  await Promise.all(simulators.map(simulateInTurn));
  return { virtualMs, counts, faults };
}

function addUp(sums: Map<string, number>, counts: Iterable<readonly [string, number]>): void {
  for (const [name, count] of counts) sums.set(name, (sums.get(name) ?? 0) + count);
}
