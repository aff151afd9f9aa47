/** Compares the failures of a released file with the accepted differences. */
import { DIFFERENCES, type Difference } from './differences.ts';

export interface Failure {
  readonly test: string;
  readonly error: string;
}

export function listedFiles(release: string, prefix: string): string[] {
  return DIFFERENCES.filter(({ file }) => file.startsWith(`${release}:${prefix}`)).map(
    ({ file }) => file.split(':')[1]!,
  );
}

export function expectOnlyDifferences(release: string, file: string, failures: readonly Failure[]): void {
  const listed = DIFFERENCES.filter((difference) => difference.file === `${release}:${file}`);
  const explains = ({ test, error }: Difference, failure: Failure): boolean =>
    failure.test.includes(test) && error.test(failure.error);
  const problems = [
    ...failures
      .filter((failure) => !listed.some((difference) => explains(difference, failure)))
      .map(({ test, error }) => `"${test}" fails: ${error}`),
    ...listed
      .filter((difference) => !failures.some((failure) => explains(difference, failure)))
      .map(({ test, error }) => `"${test}" no longer fails with ${error}. Update differences.ts.`),
  ];
  if (problems.length > 0) throw new Error(`${problems.join('\n\n')}\n\nRead it with: git show ${release}:${file}`);
}
