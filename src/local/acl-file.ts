/** Reads a file of ACL rules as editors and shells save it. It holds JSON objects, or arrays of them, one after another. */
import { quoted } from '../base/phrases.ts';
import { runToCompletion } from '../base/steps.ts';
import { decodeTextFile } from '../base/text-file.ts';
import { readFailure } from '../config/sources/read-failure.ts';
import { readLimited } from '../io/limited-read.ts';
import { checked } from '../toolkit/client/checked-input.ts';
import { aclRuleValidator } from '../toolkit/control-api/security/acl-fields.ts';
import { type Expansion, expandRules } from '../toolkit/control-api/security/acl-rules.ts';
import { JsonLimitError, JsonReader, JsonSyntaxError, OPEN_ARRAY, OPEN_OBJECT } from '../toolkit/json/json-reader.ts';
import { invalid, TestkitError } from '../toolkit/public/errors.ts';
import type { Acl, AclRule } from '../toolkit/public/security.ts';

/** This holds the most ACLs that one call takes, indented and in UTF-16. */
export const ACL_FILE_BYTES_MAX = 8 * 1024 * 1024;
const JSON_LIMITS = { depthMax: 8, valuesMax: 200_000 } as const;
const FIELDS_MAX = 100;
const EXAMPLE = '{"principal": "bob", "producer": true, "topic": "orders"}';

/** Throws a TestkitError that names the file and the line of the first problem. */
export function readAclFile(path: string, purpose: Expansion['purpose']): Acl[] {
  let bytes: Buffer;
  try {
    bytes = readLimited(path, ACL_FILE_BYTES_MAX);
  } catch (error) {
    throw invalid(`Cannot read the ACL file ${path}. ${readFailure(error, 'This user')}`);
  }
  return parseAclFile(path, bytes, purpose);
}

export function parseAclFile(path: string, bytes: Buffer, purpose: Expansion['purpose']): Acl[] {
  const decoded = decodeTextFile(bytes, (line, problem) => invalid(`${path}, line ${line}: ${problem}.`));
  // A failed export leaves an empty file, which must not pass for one without rules.
  if (decoded === '') throw invalid(`${path} is empty. For no ACLs, write [].`);
  // A byte order mark is at the start of a later line if files were concatenated.
  const text = Buffer.from(decoded.replace(/^\ufeff/gm, ''));
  const schema = aclRuleValidator();
  let position = 0;
  function* rules(): Generator<AclRule> {
    for (const source of items(new JsonReader(text, JSON_LIMITS))) {
      position = source.byteOffset - text.byteOffset;
      yield checked(null, schema, fieldsOf(source)) as AclRule;
    }
  }
  try {
    return runToCompletion(expandRules(rules(), { purpose }));
  } catch (error) {
    if (error instanceof TestkitError) throw invalid(`${path}, line ${lineAt(text, position)}: ${error.message}`);
    if (error instanceof JsonLimitError) throw invalid(`${path} has ${error.message}, which is the limit.`);
    if (!(error instanceof JsonSyntaxError)) throw error;
    const { problem, byteOffset = text.length } = error;
    const advice = `Write a JSON array of rules, or one rule per line, such as ${EXAMPLE}.`;
    throw invalid(`${path}, line ${lineAt(text, byteOffset)} is not valid JSON: ${problem}. ${advice}`);
  }
}

function* items(reader: JsonReader): Generator<Buffer> {
  while (reader.peek() >= 0) {
    if (reader.peek() !== OPEN_ARRAY) yield runToCompletion(reader.value());
    else {
      for (let more = reader.enter(OPEN_ARRAY); more; more = reader.hasNext(OPEN_ARRAY)) {
        yield runToCompletion(reader.value());
      }
    }
  }
}

/** JSON.parse would keep only the last of two fields with one name, and so drop a topic or a denial without a word. */
function fieldsOf(source: Buffer): object {
  const reader = new JsonReader(source, JSON_LIMITS);
  if (reader.peek() !== OPEN_OBJECT) throw invalid(`A rule must be an object, such as ${EXAMPLE}.`);
  const fields = new Map<string, unknown>();
  for (let more = reader.enter(OPEN_OBJECT); more; more = reader.hasNext(OPEN_OBJECT)) {
    const name: string = JSON.parse(runToCompletion(reader.name()).toString());
    if (fields.has(name)) throw invalid(`The field ${quoted(name)} appears twice. Write one rule for each value.`);
    if (fields.size === FIELDS_MAX) throw new JsonLimitError(`a rule with more than ${FIELDS_MAX} fields`);
    fields.set(name, JSON.parse(runToCompletion(reader.value()).toString()));
  }
  return Object.fromEntries(fields);
}

function lineAt(text: Buffer, position: number): number {
  const lineEnd = (text.includes('\n') ? '\n' : '\r').charCodeAt(0);
  let line = 1;
  for (let index = 0; index < position; index++) if (text[index] === lineEnd) line++;
  return line;
}
