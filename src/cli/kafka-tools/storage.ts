/** `kafka-storage`, whose `format` is `ottla format`. */
import { statSync } from 'node:fs';
import { errorMessage } from '../../base/error-text.ts';
import { systemRandom } from '../../base/system.ts';
import { randomUuid } from '../../base/uuid.ts';
import { NodeFileSystem } from '../../io/node-file-system.ts';
import { type MetaProperties, readMetaProperties } from '../../log/directory/directory-files.ts';
import { loadFormatConfig } from '../start-config.ts';
import type { Tool, ToolContext } from './tool.ts';
import { ToolError } from './tool-error.ts';

export const kafkaStorage: Tool = {
  summary: "Generates a cluster ID, and formats or describes a node's data directories.",
  usesArgparse: true,
  words: 'random-uuid|format|info',
  options: {
    config: { value: 'file', help: "the node's server.properties", aliases: ['c'] },
    'cluster-id': { value: 'id', help: 'the cluster ID, which is the same on every node', aliases: ['t'] },
    'ignore-formatted': { help: 'skip directories that are already formatted', aliases: ['g'] },
    standalone: { help: 'make this controller the only initial voter', aliases: ['s'] },
    'initial-controllers': { value: 'list', help: 'the initial voters of a dynamic quorum', aliases: ['I'] },
    'no-initial-controllers': { help: 'format a node that joins a quorum later', aliases: ['N'] },
    'release-version': { value: 'version', help: "use this release's feature levels", aliases: ['r'] },
    feature: { value: 'name=level', help: 'set the level of one feature', aliases: ['f'] },
    'add-scram': { value: 'credential', help: 'add a SCRAM user', aliases: ['S'] },
  },
  async run(context) {
    const { options, output, runOttla } = context;
    const command = options.command();
    const given = Object.keys(kafkaStorage.options).filter((name) => options.has(name));
    if (command === 'format') {
      const flagsOf = (name: string): string[] =>
        options.all(name).length === 0 ? [`--${name}`] : options.all(name).map((value) => `--${name}=${value}`);
      return runOttla(['format', ...given.flatMap(flagsOf)]);
    }
    if (command !== 'info' && command !== 'random-uuid') {
      throw new ToolError(
        `Ottla implements the commands random-uuid, format and info, but not "${command}". Use Apache Kafka's own script for the rest.`,
      );
    }
    const stray = given.find((name) => command !== 'info' || name !== 'config');
    if (stray !== undefined) throw new ToolError(`${command} does not take --${stray}.`);
    if (command === 'info') return describeDirectories(context);
    await output.lines([randomUuid(systemRandom)]);
    return 0;
  },
};

/** Start scripts search this output for Kafka's phrases, such as "is not formatted". */
async function describeDirectories({ options, output }: ToolContext): Promise<number> {
  const { logDirs, metadataLogDir } = loadFormatConfig(options.required('config'), { addsUsers: false });
  const found: string[] = [];
  const problems: string[] = [];
  let first: MetaProperties | null = null;
  for (const path of [...new Set([...logDirs, metadataLogDir])].sort()) {
    try {
      const stats = statSync(path, { throwIfNoEntry: false });
      if (stats?.isDirectory() !== true) {
        problems.push(`${path} ${stats === undefined ? 'does not exist' : 'is not a directory'}`);
        continue;
      }
      found.push(path);
      const meta = readMetaProperties(new NodeFileSystem(), path);
      if (meta === null) problems.push(`${path} is not formatted.`);
      else if (first === null) first = meta;
      else if (meta.clusterId !== first.clusterId) problems.push('Mismatched cluster IDs between storage directories.');
      else if (meta.nodeId !== first.nodeId) problems.push('Mismatched node IDs between storage directories.');
    } catch (error) {
      problems.push(`Error loading ${path}/meta.properties: ${errorMessage(error)}`);
    }
  }
  await output.lines([
    ...section(found.length === 1 ? 'log directory' : 'log directories', found),
    ...(first === null ? [] : [metadataLine(first), '']),
    ...section(problems.length === 1 ? 'problem' : 'problems', problems),
  ]);
  return problems.length === 0 ? 0 : 1;
}

function metadataLine({ clusterId, directoryId, nodeId }: MetaProperties): string {
  const directory = directoryId ? `directory.id=${directoryId}, ` : '';
  return `Found metadata: {cluster.id=${clusterId}, ${directory}node.id=${nodeId}, version=1}`;
}

function section(title: string, items: readonly string[]): string[] {
  return items.length === 0 ? [] : [`Found ${title}:`, ...items.map((item) => `  ${item}`), ''];
}
