import { type BinaryFormat, formatBinary } from '../../../base/binary-formats.ts';
import type { BrowsedRecord, Content } from '../../public/browse.ts';
import type { Decoded } from '../produce/encoding.ts';
import { fromBase64, previewOf, previewOfText, textOf } from '../values/bytes.ts';
import { headerPath, pathOf } from '../values/field-paths.ts';
import { readableJson } from '../values/json-escapes.ts';
import { isJson, treeOf, visibleRows } from '../values/json-nodes.ts';
import type { Display } from './display.ts';

export function bytesOf(content: Content | null): Uint8Array | null {
  return content === null ? null : fromBase64(content.base64);
}

/** Returns the decoded form only if it is complete. */
export function decodedOf(content: Content | null): Decoded | undefined {
  if (content?.schema === undefined || content.decodedJson === undefined || content.decodedTruncated) return undefined;
  return { schema: { ...content.schema, name: content.recordName }, json: content.decodedJson };
}

/** Returns one line for a table row: in the format if it fits, or else in decoded form if there is one. */
export function lineOf(content: Content, format?: BinaryFormat): string {
  const bytes = fromBase64(content.base64);
  const formatted = format === undefined ? null : formatBinary(bytes, format);
  if (formatted) return content.truncated ? `${formatted}…` : formatted;
  if (content.decodedJson === undefined) return previewOf(bytes, content.size);
  return previewOfText(readableJson(content.decodedJson), { isPrefix: content.decodedTruncated === true });
}

/** Returns null if the record lacks the field. */
export function columnOf(record: BrowsedRecord, { columns, formats }: Display, index: number): string | null {
  const column = columns[index]!;
  const part = column === 'key' || column === 'value' ? record[column] : null;
  if (part && formats.has(column)) return lineOf(part, formats.get(column));
  // The filter language reads every header as text, so a binary header can only be shown from its bytes.
  const header = record.headers.findLast(({ name }) => headerPath(name) === column)?.value;
  if (header && !header.truncated) return lineOf(header, formats.get(column));
  const text = record.columns?.[index] ?? null;
  return text === null ? null : previewOfText(text, { isPrefix: false });
}

/** Returns the paths of a record's upper fields and of its headers. A list is represented by its first item. */
export function fieldsOf(record: BrowsedRecord): string[] {
  const fields = (['key', 'value'] as const).flatMap((part) => {
    const content = record[part];
    const json = content && (content.decodedJson ?? textOf(fromBase64(content.base64)));
    if (json === null || !isJson(json)) return [];
    return visibleRows(treeOf(json))
      .flatMap(({ node }) => (node.isOpen || node.parent === null ? [] : pathOf(node, part)))
      .filter((path) => !/\[[1-9]\d*\]/.test(path));
  });
  return [...fields, ...record.headers.map(({ name }) => headerPath(name))];
}
