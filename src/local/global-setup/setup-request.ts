/** Translates the options of `ottla/global-setup` into what the broker's process is asked to start. */

import { invalidOption } from '../checked-options.ts';
import { defined, type GivenOptions } from '../start/given-options.ts';
import { isCallback, OPTION_ROWS } from '../start/option-table.ts';
import { checkSource, withTopicDefinitions } from '../start-options.ts';
import { projectFiles, type RunnerArguments } from './project-search.ts';
import { type SentOptions, sentOptions } from './sent-records.ts';
import type { GlobalSetupOptions } from './setup-options.ts';

export interface SetupRequest {
  readonly given: SentOptions;
  readonly env: Readonly<Record<string, string>>;
}

/** Throws a StartError. */
export function requestOf(options: GlobalSetupOptions, runner: RunnerArguments): SetupRequest {
  if (!isRecord(options)) throw invalidOption("createGlobalSetup takes an object, such as { topics: ['orders'] }");
  const { env = {}, project, ...others } = defined(options);
  if (!isRecord(env) || Object.values(env).some((template) => typeof template !== 'string'))
    throw invalidOption("'env' must map names to templates, such as { KAFKA_URL: '{bootstrapServers}' }");

  const given = defined({
    ...withTopicDefinitions(others),
    project: project === false ? undefined : project,
  }) as GivenOptions;
  const callback = OPTION_ROWS.find(([name, row]) => name in given && isCallback(row))?.[0];
  if (callback !== undefined)
    throw invalidOption(
      `'${callback}' takes functions, but this broker has its own process. Use a fixture or Broker.start.`,
    );
  if (given.dataDir !== undefined || given.ephemeral === false)
    throw invalidOption(
      "This broker is always in memory. Remove 'dataDir' and 'ephemeral', and load data with 'from'.",
    );
  checkSource(given);

  const foundProjects = project === undefined ? projectFiles(runner) : [];
  return { given: sentOptions({ ...given, ephemeral: true, foundProjects }), env };
}

function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
