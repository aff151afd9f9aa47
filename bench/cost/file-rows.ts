/** The rows of the cost table for the files that the CLI reads. A row's entry is the flag or setting that names the file. */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { RECORDS_MAX } from '../../src/testkit/records/encoded-record.ts';
import type { CostRow } from './row.ts';

const START = ['--ephemeral', '--port', '0'];

export const fileRows: readonly CostRow[] = [
  {
    entry: '--seed',
    shape: 'many small records',
    usual: 1000,
    pastLimit: RECORDS_MAX + 1,
    limit: new RegExp(String(RECORDS_MAX)),
    prepare: ({ folder }, size) => writeFileSync(join(folder, 'orders.jsonl'), '{"value":"v"}\n'.repeat(size)),
    run: ({ runCli }) => runCli({ args: [...START, '--seed', 'orders=orders.jsonl'] }),
  },
];
