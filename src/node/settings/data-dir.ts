/**
 * Decides whether a `dataDir` that has a comma or `${` is one path, or a value in the syntax of `log.dirs`. Earlier
 * releases always parsed it, so programs pass lists, and data may be stored at the pieces of a path.
 */
import { isAbsolute, resolve } from 'node:path';
import { ConfigError } from '../../config/config-key.ts';
import { elementsOf } from '../../config/config-value.ts';
import { ConfigProviders } from '../../config/providers/config-providers.ts';
import type { NodeConfigSources } from '../../config/sources/compose-settings.ts';
import type { ConfigFindings, GivenSettings } from '../../config/sources/given-settings.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { META_PROPERTIES } from '../../log/directory/directory-files.ts';

const exists = (path: string): boolean => new NodeFileSystem().exists(path);
const holdsData = (path: string): boolean => exists(`${path}/${META_PROPERTIES}`);

/** `given` has the `dataDir` as `log.dirs`. Data that is stored at its pieces stays in use, or gets a warning. */
export function isDataDirOnePath(given: GivenSettings, sources: NodeConfigSources, findings: ConfigFindings): boolean {
  const { clusterSize } = sources;
  const path = given.get('log.dirs')!.text.trim();
  if (holdsData(path)) return true;
  if (clusterSize === undefined && !looksLikeOnePath(path)) return false;

  const pieces = piecesOf(path, given, sources);
  const stored = pieces.filter(holdsData).map((piece) => resolve(piece));
  if (stored.length === 0) return true;

  // All paths below a folder share their first piece. It alone may be another project's, and two brokers never ran on it.
  const hasRunThere = stored.length === pieces.length && (pieces.length === 1 || (clusterSize ?? 1) === 1);
  const cause = `${path} was once split like log.dirs, and data is stored in ${stored.join(' and ')}`;
  const outcome = hasRunThere
    ? `that data stays in use, and other projects may share it. To move it, run "ottla snapshot export FILE", stop the broker, rename ${stored.at(-1)}, and start with --from FILE`
    : 'that data is kept but not used. To open it, list all its directories in log.dirs';
  findings.warn(`${cause}; ${outcome}`);
  return !hasRunThere;
}

/** Returns false for what a user types as a list or a reference, such as `a,b`, `/a,/b` or `${env:DIR}`. */
export function looksLikeOnePath(text: string): boolean {
  const [first = '', ...others] = elementsOf(text);
  const isListOfPaths = others.some((piece) => isAbsolute(piece) || /^\.\.?[/\\]/.test(piece));
  const isListOfNames = others.length > 0 && !isAbsolute(first) && !text.includes(', ');
  const hasReference = /\$\{[^{}:]+:/.test(text);
  if (!isListOfPaths && !isListOfNames && !hasReference) return true;

  // The characters belong to a name if a folder of that name exists.
  const [folder] = /^.*(?:,|\$\{)[^/\\]*/s.exec(text)!;
  return exists(folder);
}

/** Returns the directories that a single broker opens, without resolving references. */
export function directoriesOf(dataDir: string): string[] {
  const pieces = elementsOf(dataDir);
  return holdsData(dataDir) || (looksLikeOnePath(dataDir) && !pieces.every(holdsData)) ? [dataDir] : pieces;
}

function piecesOf(path: string, given: GivenSettings, { providerAccess }: NodeConfigSources): string[] {
  const settings = new Map([...given].map(([name, { text }]) => [name, text]));
  try {
    return elementsOf(new ConfigProviders(settings, providerAccess).resolve('log.dirs', path).text);
  } catch (error) {
    if (error instanceof ConfigError) return [];
    throw error;
  }
}
