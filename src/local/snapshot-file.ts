/** Reads an exported snapshot from a file, as editors and shells save it. */
import { isAbsolute } from 'node:path';
import { errorMessage } from '../base/error-text.ts';
import { quoted } from '../base/phrases.ts';
import { printable } from '../base/printable.ts';
import { runToCompletion } from '../base/steps.ts';
import { decodeTextFile } from '../base/text-file.ts';
import { isTooLarge, readLimited } from '../io/limited-read.ts';
import { batchPositions, type StoredSnapshot } from '../toolkit/control-api/reset/stored-snapshot.ts';
import { importSnapshot, isExported } from '../toolkit/control-api/snapshots/exported-snapshot.ts';
import { assertJson, JsonLimitError, JsonSyntaxError } from '../toolkit/json/json-reader.ts';
import type { ExportedSnapshot } from '../toolkit/public/snapshots.ts';
import { computeCrc, crc } from '../wire/records/record-batch.ts';
import { invalidOption } from './checked-options.ts';

/** A snapshot has at most 64 MiB of records, which take 171 MiB as base64 in UTF-16. */
const FILE_BYTES_MAX = 256 * 1024 * 1024;
/** JSON.parse builds every value, so the limit on the size alone does not bound its memory. */
const JSON_LIMITS = { depthMax: 32, valuesMax: 2_000_000 } as const;
const EXPORT_ADVICE =
  'Write the file with "ottla snapshot export FILE", or save the result of exportSnapshot() as JSON.';

/** Returns a valid value for the `from` option of `Broker.start`. Throws a StartError that names the file. */
export function readSnapshotFile(path: string): ExportedSnapshot {
  return loadSnapshotFile(path).exported;
}

/** Like `readSnapshotFile`, and also returns the decoded content. */
export function loadSnapshotFile(path: string): { exported: ExportedSnapshot; stored: StoredSnapshot } {
  const value = parse(path, decode(path, readBytes(path)));
  if (typeof value !== 'object' || value === null || !isExported(value)) {
    const isSummary = typeof value === 'object' && value !== null && 'id' in value && 'records' in value;
    const problem = isSummary ? 'has only the ID of a snapshot, without its content' : 'is not an exported snapshot';
    throw invalidOption(`${path} ${problem}. ${EXPORT_ADVICE}`);
  }
  try {
    const stored = importSnapshot(path, value);
    verifyChecksums(path, stored);
    return { exported: value, stored };
  } catch (error) {
    throw invalidOption(errorMessage(error));
  }
}

/** The logs verify them too, but only after a part of the snapshot has been written. */
function verifyChecksums(path: string, { topics }: StoredSnapshot): void {
  for (const { name, partitions } of topics) {
    const index = partitions.findIndex(({ batches }) =>
      [...batchPositions(batches)].some((at) => crc(batches, at) !== computeCrc(batches, at)),
    );
    if (index < 0) continue;
    throw new Error(
      `${path}: partition ${index} of topic ${quoted(name)} has a wrong checksum. Export the snapshot again.`,
    );
  }
}

function readBytes(path: string): Buffer {
  try {
    return readLimited(path, FILE_BYTES_MAX);
  } catch (error) {
    if (isTooLarge(error)) {
      throw invalidOption(
        `${path} is larger than ${FILE_BYTES_MAX / 2 ** 20} MiB, which is the limit of a snapshot file.`,
      );
    }
    const { code } = error as NodeJS.ErrnoException;
    const reasons: Record<string, string> = {
      ENOENT: `there is no such file${isAbsolute(path) ? '' : ` in ${process.cwd()}`}`,
      EISDIR: `it is a directory. ${EXPORT_ADVICE}`,
    };
    throw invalidOption(`cannot read the snapshot file ${path}: ${reasons[code ?? ''] ?? errorMessage(error)}`);
  }
}

function decode(path: string, bytes: Buffer): string {
  return decodeTextFile(bytes, (line, problem) =>
    invalidOption(`${path}, line ${line}: ${problem}. If the file is compressed, unpack it instead.`),
  ).trim();
}

function parse(path: string, text: string): unknown {
  if (text === '') throw invalidOption(`${path} is empty. ${EXPORT_ADVICE}`);
  try {
    runToCompletion(assertJson(Buffer.from(text), JSON_LIMITS));
  } catch (error) {
    if (error instanceof JsonLimitError) {
      throw invalidOption(`${path} has ${error.message}, which is the limit of a snapshot file.`);
    }
    if (!(error instanceof JsonSyntaxError)) throw error;
    throw invalidOption(`${path} is not valid JSON (${printable(error.message)}). ${EXPORT_ADVICE}`);
  }
  return JSON.parse(text);
}
