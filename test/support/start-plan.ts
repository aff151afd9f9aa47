import { parseCommandLine } from '../../src/cli/command-line.ts';
import { FRONT_ENDS } from '../../src/local/start/front-ends.ts';
import { withPlan } from '../../src/local/start/plan.ts';

export const planOfFlags = (args: string[], frontEnd = FRONT_ENDS.start) =>
  withPlan(parseCommandLine(args, '0'), frontEnd, async (plan) => plan);

export const planOfOptions = (options: object) => withPlan(options, FRONT_ENDS.library, async (plan) => plan);
