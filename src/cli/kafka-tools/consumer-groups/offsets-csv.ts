/** The CSV of `--export` and `--from-file`. A line is `group,topic,partition,offset`, without the group if there is only one. */

import { decodeTextFile, numberedLines } from '../../../base/text-file.ts';
import { readLimited } from '../../../io/limited-read.ts';
import type { PartitionOffset } from '../../../toolkit/client/admin/committed-offsets.ts';
import { tolerateEncoding } from '../input-file.ts';
import { ToolError } from '../tool-error.ts';
import { parseInteger, type ToolOptions } from '../tool-options.ts';

export interface GroupOffset extends PartitionOffset {
  readonly group: string;
}

const FILE_BYTES_MAX = 256 * 1024 * 1024;
/** Kafka's CSV library quotes any longer text, and any text with a character that precedes the dash in ASCII. */
const UNQUOTED = /^[\u002d-\uffff]{0,24}$/;
const FIELD = '("(?:[^"]|"")*"|[^,"]*)';
const LINE = new RegExp(`^(?:${FIELD},)?${FIELD},${FIELD},${FIELD}$`);

export function csvLine({ group, topic, partition, offset }: GroupOffset, onlyGroup: string | undefined): string {
  const names = onlyGroup === undefined ? [group, topic] : [topic];
  return [
    ...names.map((name) => (UNQUOTED.test(name) ? name : `"${name.replaceAll('"', '""')}"`)),
    partition,
    offset,
  ].join(',');
}

export function readOffsets(options: ToolOptions, onlyGroup: string | undefined): GroupOffset[] {
  const path = options.required('from-file');
  const bytes = readBytes(path);
  const text = decodeTextFile(bytes, (line, problem) => new ToolError(`${path}, line ${line}: ${problem}.`));
  tolerateEncoding(options, path, bytes);
  if (/^(\r?\n|Warn: Partition )|\n(\r?\n|Warn: Partition )/.test(text))
    options.tolerate(`the empty lines and warnings in ${path}`, 'Remove them.');
  return [...numberedLines(text)].flatMap(([number, line]) => {
    // An export by time has these warnings among its lines.
    if (line.trim() === '' || line.startsWith('Warn: Partition ')) return [];
    const fields: (string | undefined)[] = LINE.exec(line.trim())?.slice(1) ?? [];
    const [group = onlyGroup, topic, partition = '', offset = ''] = fields.map((field) =>
      field?.trim().replace(/^"|"$/g, '').replaceAll('""', '"'),
    );
    const place = `${path}, line ${number}`;
    if (group === undefined || topic === undefined) {
      throw new ToolError(`${place}: Expected group,topic,partition,offset. With one --group, the group is optional.`);
    }
    return {
      group,
      topic,
      partition: parseInteger(partition, `${place}: The partition`),
      offset: parseInteger(offset, `${place}: The offset`, 64),
    };
  });
}

function readBytes(path: string): Buffer {
  try {
    return readLimited(path, FILE_BYTES_MAX);
  } catch (error) {
    throw new ToolError(`Cannot read ${path}: ${(error as Error).message}`);
  }
}
