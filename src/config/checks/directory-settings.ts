/** Catches directory settings that Kafka would take literally although the user meant something else. */
import { elementsOf } from '../config-value.ts';
import type { ConfigFindings, GivenSettings } from '../sources/given-settings.ts';

export const DIRECTORY_SETTINGS = ['log.dirs', 'log.dir', 'metadata.log.dir'];

/** Whether a directory holds a broker's or a cluster's data. */
export type IsFormatted = (path: string) => boolean;

const HOME_DIRECTORY = /^~([/\\]|$)/;
const BACKSLASHES = 'in a properties file a backslash starts an escape, so write the path with forward slashes';

const MISTAKES: readonly (readonly [RegExp, string])[] = [
  [HOME_DIRECTORY, '~ is not expanded, so write the full path'],
  [/\$\{|(^|\/)\$\w|%\w+%/, 'variables are not expanded, so write the full path'],
  [/^["'“‘]|["'”’]$/, 'quotes would be part of the name, so remove them'],
  [/\s#/, 'a comment cannot follow a value, so put it on a line of its own'],
  [/[^ -~\xa0-\uffff]|^[A-Za-z]:(?![/\\])/, BACKSLASHES],
  ...(process.platform === 'win32' ? [] : [[/^[A-Za-z]:[/\\]/, 'this is a Windows path'] as const]),
];

export function checkDirectories(given: GivenSettings, isFormatted: IsFormatted, findings: ConfigFindings): void {
  for (const name of DIRECTORY_SETTINGS) {
    const setting = given.get(name);
    if (setting === undefined || (name === 'log.dir' && given.has('log.dirs'))) continue;
    for (const path of name === 'metadata.log.dir' || setting.isPath
      ? [setting.text.trim()]
      : elementsOf(setting.text)) {
      // A path from a flag comes from a shell or a program, which has already processed quotes and variables. It is
      // therefore checked only for an unexpanded ~.
      const mistakes = setting.source === 'flag' ? MISTAKES.slice(0, 1) : MISTAKES;
      const advice = mistakes.find(([pattern]) => pattern.test(path))?.[1];
      if (advice === undefined || isFormatted(path)) continue;
      findings.problem(`${name} would create a folder named ${JSON.stringify(path)}: ${advice}.`, [name]);
    }
  }
}
