// fast-check with a fixed seed, so that the gate tries the same inputs in every run. OTTLA_FUZZ_SEED chooses other inputs.
import * as fc from 'fast-check';

fc.configureGlobal({ seed: Number(process.env['OTTLA_FUZZ_SEED'] ?? 1) });

export { fc };
