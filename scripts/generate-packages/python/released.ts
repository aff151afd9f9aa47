/** Reads what the releases promise, so that names, base classes and the order of arguments need no overrides. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';

let facts: string | undefined;

/** Returns the first group of `pattern` from each line of test/release/<release>/python.txt that it matches. */
export function released(pattern: string): string[] {
  // Each list has only a release's additions. Sorting keeps the output independent of which release added a name.
  facts ??= readdirSync('test/release')
    .map((release) => `test/release/${release}/python.txt`)
    .flatMap((path) => (existsSync(path) ? readFileSync(path, 'utf8').split('\n') : []))
    .sort()
    .join('\n');
  return [...new Set([...facts.matchAll(new RegExp(`^ottla\\.${pattern}$`, 'gm'))].map(([, group = '']) => group))];
}

/** Returns the positional parameters of a released function, such as `Broker.topic`, in their order. */
export function releasedPositions(place: string): string[] {
  const names: string[] = [];
  for (const [name = '', index] of released(`${place} takes (\\w+ at \\d+)`).map((fact) => fact.split(' at ')))
    names[Number(index)] = name;
  return names;
}
