/** Lets a later start notice that a running broker has other options, without storing the passwords among them. */
import { createHash } from 'node:crypto';
import { pathKey } from '../../base/same-path.ts';
import type { NodeConfigSources } from '../../config/node-config.ts';
import { DEFAULT_DATA_DIRECTORY } from '../../config/sources/developer-profile.ts';
import { givenInEnvironment } from '../../config/sources/environment.ts';
import { givenInFile } from '../../config/sources/properties-file.ts';
import { OPTION_ROWS } from './option-table.ts';
import type { StartPlan } from './plan.ts';

/**
 * Covers the flags, the variables, and the values in the project file and the properties file. Of the files that they name, it covers
 * only the schemas and ACLs of the project file. The port is left out, because the later start finds the broker by it.
 */
export function optionsDigest(plan: StartPlan, { file, environment = {} }: NodeConfigSources): string {
  const normalized = { ...plan, port: null, project: null, dataDir: pathKey(plan.dataDir ?? DEFAULT_DATA_DIRECTORY) };
  const settings = [givenInEnvironment(environment), ...(file ? [givenInFile(file)] : [])].map((given) =>
    Object.fromEntries([...given].map(([name, { text }]) => [name, text])),
  );
  const values = [OPTION_ROWS.map(([name]) => normalized[name]), plan.file?.content, settings];
  return createHash('sha256').update(JSON.stringify(values, withSortedKeys)).digest('hex');
}

function withSortedKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  const entries = value instanceof Map ? [...value] : Object.entries(value);
  return entries.sort(([a], [b]) => (a < b ? -1 : 1));
}
