const WINDOW_ROUNDS = 2;
const TOLERANCE = 0.05;

/** A server has settled when its last two rounds took at most 5 % less CPU time than the two before them. */
export function hasSettled(cpuPerRound: readonly number[]): boolean {
  if (cpuPerRound.length < 2 * WINDOW_ROUNDS) return false;
  const earlier = sum(cpuPerRound.slice(-2 * WINDOW_ROUNDS, -WINDOW_ROUNDS));
  return sum(cpuPerRound.slice(-WINDOW_ROUNDS)) >= earlier * (1 - TOLERANCE);
}

export const sum = (values: readonly number[]): number => values.reduce((total, value) => total + value, 0);
