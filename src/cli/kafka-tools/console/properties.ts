/** The named properties of a console tool's client, line reader or formatter. */
import { quoted } from '../../../base/phrases.ts';
import { suggestion } from '../../../toolkit/client/checked-input.ts';
import { invalid } from '../../../toolkit/public/errors.ts';

export type Properties = ReadonlyMap<string, string>;

/** The line reader and the formatter treat every value but "true" as false. */
export function isOn(properties: Properties, name: string, byDefault = false): boolean {
  return (properties.get(name) ?? String(byDefault)).trim().toLowerCase() === 'true';
}

/** The first choice is the default. */
export function choiceOf<const Choice extends string>(
  properties: Properties,
  name: string,
  choices: readonly Choice[],
): Choice {
  const value = properties.get(name)?.trim() ?? choices[0]!;
  const choice = choices.find((each) => each.toLowerCase() === value.toLowerCase());
  if (choice === undefined)
    throw invalid(`${name}=${value} is invalid or not implemented. Use ${choices.join(' or ')}.`);
  return choice;
}

export function countOf(properties: Properties, name: string, byDefault: number): number {
  const value = properties.get(name)?.trim() ?? String(byDefault);
  if (!/^\d+$/.test(value)) throw invalid(`${name} must be a whole number of at least 0, but is ${quoted(value)}.`);
  return Number(value);
}

export function refuseProperties(properties: Properties, names: readonly string[], advice: string): void {
  const name = names.find((each) => properties.get(each)?.trim());
  if (name !== undefined) throw invalid(`The property ${name} is not implemented. ${advice}`);
}

/** Kafka ignores unknown names, so scripts contain them, and they are no error. */
export function unknownPropertyWarnings(properties: Properties, known: readonly string[]): string[] {
  const unknown = [...properties.keys()].filter((name) => !known.some((each) => `${name}.`.startsWith(`${each}.`)));
  return unknown.map((name) => `The property ${quoted(name)} has no effect.${suggestion(name, known)}`);
}
