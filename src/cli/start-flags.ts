/** Defines the flags of a start from the option table, and translates them into options. */

import { existsSync } from 'node:fs';
import { type Command, InvalidArgumentError, Option } from 'commander';
import { errorMessage } from '../base/error-text.ts';
import type { BrokerUser } from '../local/broker-options.ts';
import { securityOf } from '../local/local-security.ts';
import { PARTITIONER_PROBLEM } from '../local/start/content.ts';
import { type GivenOptions, mergedBy, PROJECT_FILES } from '../local/start/given-options.ts';
import { flagOf, OPTION_ROWS, type OptionName } from '../local/start/option-table.ts';
import { refusalText } from '../local/start/refusals.ts';
import { parseRelease } from '../releases/emulation/emulated-release.ts';
import { openOutput, STDERR } from './descriptor-output.ts';
import { PARSERS } from './start-values.ts';

type ParsedFlags = Omit<GivenOptions, 'users' | 'project' | 'chaos'> & {
  readonly users?: string[];
  readonly project?: string | false;
  readonly chaos?: GivenOptions['chaos'] | true;
};

/** Returns a function that reads the flags that were given. It reports a mistake among them as a usage error. */
export function addStartFlags(start: Command): (propertiesFile: string | undefined) => GivenOptions {
  const attributes = new Map<OptionName, string>();
  for (const [name, { type, flag, startHelpSuffix = '', negation, expected }] of OPTION_ROWS) {
    if (flag === undefined) continue;
    const [usage, help] = flag;
    const option = new Option(usage, help + startHelpSuffix).conflicts(name === 'ephemeral' ? 'dataDir' : []);
    const parse = (text: string, previous: unknown): unknown => {
      const wanted = expected?.(text);
      if (wanted) throw new InvalidArgumentError(`It must be ${wanted}.`);
      return PARSERS[type]?.(text, previous as never) ?? text;
    };
    start.addOption(type === 'boolean' ? option : option.argParser(parse));
    if (negation) start.option(`--no-${option.name()}`, negation);
    attributes.set(name, option.attributeName());
  }
  return (propertiesFile) => {
    const typed = [...attributes].filter(([, attribute]) => start.getOptionValueSource(attribute) === 'cli');
    const flags = Object.fromEntries(typed.map(([name, attribute]) => [name, start.getOptionValue(attribute)]));
    try {
      // A launcher's options and a properties file each describe a whole broker, so no file is looked for beside them.
      const searches = !('project' in flags) && !start.getOptionValue('managed') && propertiesFile === undefined;
      const foundProjects = PROJECT_FILES.filter((path) => searches && existsSync(path));
      return optionsOf({ ...flags, propertiesFile, foundProjects });
    } catch (error) {
      return start.error(`error: ${refusalText(error) ?? errorMessage(error)}`);
    }
  };
}

/** The hook that prints a plan's lines about the project file. */
export function notify(line: string): void {
  openOutput(STDERR).write(`ottla: ${line}\n`);
}

function optionsOf({ users, project, chaos, ...flags }: ParsedFlags): GivenOptions {
  const given = {
    ...flags,
    ...(flags.topics && { topics: mergedBy('name', flags.topics) }),
    ...(flags.emulate && { emulate: parseRelease(flags.emulate)! }),
    ...(users && { users: users.map(parseUser) }),
    ...(typeof project === 'string' && { project }),
    ...(chaos && { chaos: chaos === true ? {} : chaos }),
  };
  // A project file may have the users or the seeds that a flag needs, and then the plan decides.
  const isComplete = !project && flags.foundProjects?.length === 0;
  if (isComplete || users) securityOf(given, (name) => flagOf(name)!);
  if (isComplete && flags.partitioner && !flags.seeds) throw new Error(PARTITIONER_PROBLEM);
  if (flags.schemaRegistry === false && 'registryPort' in flags)
    throw new Error('--registry-port cannot be used with --no-registry');
  return given;
}

function parseUser(text: string): BrokerUser {
  const colon = text.indexOf(':');
  if (colon < 0) throw new Error('--user takes name:password, such as --user alice:secret.');
  return { username: text.slice(0, colon), password: text.slice(colon + 1) };
}
