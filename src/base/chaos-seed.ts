/** The CLI checks a seed on every start with `--chaos`, before the control API is loaded. */
export const CHAOS_SEED_MAX = 2 ** 31 - 1;
