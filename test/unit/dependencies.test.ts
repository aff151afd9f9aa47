// What users install with Ottla must run on the oldest Node.js that Ottla supports. Yarn 1 refuses the whole install otherwise.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

interface LockedPackage {
  readonly dev?: boolean;
  readonly engines?: { readonly node?: string };
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly optionalDependencies?: Readonly<Record<string, string>>;
}

const lock = JSON.parse(readFileSync(join(import.meta.dirname, '../../package-lock.json'), 'utf8'));
const installed = Object.entries<LockedPackage>(lock.packages).filter(([, { dev }]) => dev !== true);

/** Whether the range has an open-ended alternative that starts at or below 26.0.0. */
function admitsEverySupportedNode(range: string): boolean {
  return range.split('||').some((alternative) => {
    const [, major, minor = 0, patch = 0] = /^>=\s*(\d+)(?:\.(\d+))?(?:\.(\d+))?$/.exec(alternative.trim()) ?? [];
    return Number(major) * 1e6 + Number(minor) * 1e3 + Number(patch) <= 26_000_000;
  });
}

test('every runtime dependency supports Node.js 26 and later', () => {
  // The entry with the empty path is Ottla itself.
  const refusing = installed.filter(
    ([path, { engines }]) => path !== '' && !admitsEverySupportedNode(engines?.node ?? '>=0'),
  );
  expect(refusing.map(([path, { engines }]) => `${path} ${engines?.node}`)).toEqual([]);
});

// Users do not get our lock file. Yarn takes the newest version in a range, even if that version has dropped Node.js 26.
test('only two runtime dependencies are not pinned to a version', () => {
  const ranges = installed.flatMap(([, entry]) =>
    Object.entries({ ...entry.dependencies, ...entry.optionalDependencies }),
  );
  const floating = ranges.filter(([, range]) => !/^\d+\.\d+\.\d+$/.test(range)).map(([name]) => name);
  expect(floating.sort()).toEqual(['@opentelemetry/api', 'tdigest']);
});
