// The results of the last full run, and the docs page generated from them.

import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { scripts } from './cases/index.ts';
import { threeBrokerScripts } from './cases/three-brokers.ts';
import type { Outcome } from './run-scripts.ts';
import { listed, type ToolScript } from './tool-script.ts';

export interface Recorded {
  readonly name: string;
  readonly outcome: 'equal' | 'listed';
  /** The fingerprint of the script when it was run. */
  readonly fingerprint: string;
}

/** The recorded output of a three-node Apache Kafka cluster. */
export interface ExpectedScript {
  readonly name: string;
  readonly fingerprint: string;
  readonly outcome: Outcome;
}

export const RECORD_TOOLS = 'OTTLA_RECORD=1 npx vitest run test/compat/tools/tools.test.ts';
export const RECORD_CLUSTER = 'OTTLA_RECORD=1 npx vitest run test/compat/tools/cluster-recording.test.ts';

const clusterExpectedPath = join(import.meta.dirname, 'cluster-expected.json');

export function readClusterExpected(): ExpectedScript[] {
  if (!existsSync(clusterExpectedPath)) return [];
  return JSON.parse(readFileSync(clusterExpectedPath, 'utf8')) as ExpectedScript[];
}

/** Stores the output of one script, and drops the recordings of scripts that no longer exist. */
export function recordCluster(script: ToolScript, outcome: Outcome): void {
  const known = new Map(readClusterExpected().map((expected) => [expected.name, expected]));
  known.set(script.name, { name: script.name, fingerprint: fingerprint(script), outcome });
  const all = threeBrokerScripts.flatMap(({ name }) => known.get(name) ?? []);
  writeFileSync(clusterExpectedPath, `${JSON.stringify(all, null, 2)}\n`);
}

const resultsPath = join(import.meta.dirname, 'results.json');

/** A hash that changes whenever anything in the script does. */
export function fingerprint(script: ToolScript): string {
  const text = JSON.stringify(script, (_, value) => (value instanceof RegExp ? value.source : value));
  return createHash('sha256').update(text).digest('hex').slice(0, 12);
}

function readResults(): Recorded[] {
  return existsSync(resultsPath) ? (JSON.parse(readFileSync(resultsPath, 'utf8')) as Recorded[]) : [];
}

/** Stores the result of one script, and drops the results of scripts that no longer exist. */
export function record(script: ToolScript, outcome: Recorded['outcome']): void {
  const results = new Map(readResults().map((result) => [result.name, result]));
  results.set(script.name, { name: script.name, outcome, fingerprint: fingerprint(script) });
  const lines = scripts.flatMap(({ name }) => (results.has(name) ? [`  ${lineOf(results.get(name)!)}`] : []));
  writeFileSync(resultsPath, `[\n${lines.join(',\n')}\n]\n`);
}

/** Formats a result as the code formatter would. */
function lineOf(result: Recorded): string {
  const fields = Object.entries(result).map(([name, value]) => `${JSON.stringify(name)}: ${JSON.stringify(value)}`);
  return `{ ${fields.join(', ')} }`;
}

/** Throws if a script has changed since its result was recorded. */
export function renderTools(): string {
  const results = new Map(readResults().map((result) => [result.name, result]));
  const changed = scripts.filter((script) => results.get(script.name)?.fingerprint !== fingerprint(script));
  if (changed.length > 0) {
    throw new Error(`No result is recorded for ${changed.map(({ name }) => name).join(', ')}. Run: ${RECORD_TOOLS}`);
  }
  const countEqual = (own: readonly ToolScript[]): number =>
    own.filter(({ name }) => results.get(name)?.outcome === 'equal').length;
  const differences = (own: readonly ToolScript[]): string =>
    listed
      .filter(({ script }) => own.some(({ name }) => name === script))
      .map(({ documented }) => documented)
      .join('; ');
  const rows = rowsByTool(scripts, (own) => ` ${countEqual(own)} | ${differences(own)} |`);
  return `# Official tools

This page is generated from the scripts in \`test/compat/tools\` by \`${RECORD_TOOLS}\`.

Each script calls the unmodified tools of Apache Kafka 4.4.0 with valid and invalid arguments, against both Apache Kafka and Ottla. The output and exit codes
must match after ids, times and addresses are removed. Comparisons that need a live group member, raw requests or a scan of the data directory are code in
\`test/compat/tools/suites\` and are not counted below. They include \`kafka-share-groups\` and \`kafka-streams-groups\`.

${scripts.length} scripts: ${countEqual(scripts)} equal, ${scripts.length - countEqual(scripts)} with listed differences.

| tool | scripts (calls) | equal | differences |
| --- | --- | --- | --- |
${rows}

## Against three brokers

The scripts in \`test/compat/tools/cases/three-brokers.ts\` run against three nodes that are each a broker and a controller, and stop and restart nodes as they go.
The expected output was recorded from three Apache Kafka nodes with the same settings, by \`${RECORD_CLUSTER}\`.
Without the variable, that test checks the recording against live Apache Kafka nodes.

| tool | scripts (calls) |
| --- | --- |
${rowsByTool(threeBrokerScripts, () => '')}
`;
}

function rowsByTool(all: readonly ToolScript[], moreCells: (own: readonly ToolScript[]) => string): string {
  const rows = [...new Set(all.map(({ tool }) => tool))].sort().map((tool) => {
    const own = all.filter((script) => script.tool === tool);
    const calls = own.flatMap(({ steps }) => steps).filter(({ setup }) => !setup).length;
    return `| \`${tool}\` | ${own.length} (${calls}) |${moreCells(own)}`;
  });
  return rows.join('\n');
}
