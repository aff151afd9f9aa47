// Starts the slowest files first, so that no worker sits idle at the end of a run. In a fresh clone Vitest has no recorded
// durations, and would order the files by size.
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { SLOWEST_FILES } from './suites.ts';

export class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rankOf = ({ moduleId }: TestSpecification) => {
      const rank = SLOWEST_FILES.findIndex((path) => moduleId.endsWith(path));
      return rank === -1 ? SLOWEST_FILES.length : rank;
    };
    return (await super.sort(files)).toSorted((a, b) => rankOf(a) - rankOf(b));
  }
}
