// Vitest does not check types, so the `Commands` type alone would not fail a run when a table lacks a command.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';

function textOfFiles(directory: string, suffix: string): string {
  const names = readdirSync(directory, { recursive: true, encoding: 'utf8' }).filter((name) => name.endsWith(suffix));
  return names.map((name) => readFileSync(join(directory, name), 'utf8')).join('\n');
}

test.each(['group', 'transaction'])('every command of the %s shard appears in a decision table', (shard) => {
  const source = textOfFiles(join(import.meta.dirname, '../../../src/coordinator', shard), 'commands.ts');
  // The compiler requires a field for each kind of command in these interfaces.
  const interfaces = source.match(/^export interface \w+Responses\b.*?^}/gms)!.join('\n');
  const kinds = interfaces.match(/(?<=^ {2})\w+(?=:)/gm)!;
  const tables = textOfFiles(join(import.meta.dirname, shard), '.decisions.txt');
  expect(kinds.filter((kind) => !tables.includes(`\n${kind} (`))).toEqual([]);
});
