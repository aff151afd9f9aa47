// The registry's core with a topic in memory.
import { expect } from 'vitest';
import type { RegistryRequest } from '../../../../src/toolkit/client/schemas/registry-transport.ts';
import { handleRequest } from '../../../../src/toolkit/schema-registry/handle-request.ts';
import { RegistryState } from '../../../../src/toolkit/schema-registry/registry-state.ts';
import type { TopicRecord } from '../../../../src/toolkit/schema-registry/store/read-record.ts';

/** A stored name may have a lone surrogate, which encodeURIComponent refuses. */
const encoded = (name: string): string => encodeURIComponent(Buffer.from(name).toString());

export class TestRegistry {
  readonly state = new RegistryState({ compatibility: 'BACKWARD' });
  readonly log: TopicRecord[] = [];
  writeRefusal: string | null = null;

  constructor(records: readonly TopicRecord[] = []) {
    for (const record of records) this.#replay(record);
  }

  /** An object is stored as JSON. */
  append(key: object | string | null, value: object | string | null): void {
    const bytes = (given: object | string | null) =>
      given === null || Buffer.isBuffer(given)
        ? given
        : Buffer.from(typeof given === 'string' ? given : JSON.stringify(given));
    this.#replay({ key: bytes(key), value: bytes(value), offset: (this.log.at(-1)?.offset ?? -1) + 1 });
  }

  handle(request: RegistryRequest) {
    const outcome = handleRequest(this.state, request, { writeRefusal: this.writeRefusal });
    for (const { key, value } of outcome.records) this.append(key, value);
    return outcome;
  }

  /** `line` is a method and a path, such as `GET /subjects`. */
  send(line: string, body?: unknown) {
    const [method, url] = line.split(' ') as [RegistryRequest['method'], string];
    const text = typeof body === 'string' ? body : JSON.stringify(body);
    return this.handle({ method, url, ...(body !== undefined && { body: text }) });
  }

  /** Returns the JSON of a response that must succeed. */
  ok(line: string, body?: unknown) {
    const { response } = this.send(line, body);
    expect(response, line).toMatchObject({ status: 200 });
    return JSON.parse(response.body);
  }

  /** Returns the code and the message of a response that must fail and write nothing. */
  error(line: string, body?: unknown): { code: number; message: string } {
    const { response, records } = this.send(line, body);
    const { error_code: code, message } = JSON.parse(response.body);
    expect([response.status, records], `${line}: ${response.body}`).toEqual([Number(String(code).slice(0, 3)), []]);
    return { code, message };
  }

  code(line: string, body?: unknown): number {
    return this.error(line, body).code;
  }

  register(subject: string, schema: string, fields: object = {}) {
    return this.ok(`POST /subjects/${encoded(subject)}/versions`, { schema, ...fields });
  }

  /** Deletes a subject or a version softly and then permanently. */
  purge(path: string): void {
    this.ok(`DELETE ${path}`);
    this.ok(`DELETE ${path}?permanent=true`);
  }

  /** Returns the keys and values of the last records as text. */
  tail(count: number): (string | null)[][] {
    return this.log.slice(-count).map(({ key, value }) => [key?.toString() ?? null, value?.toString() ?? null]);
  }

  /** Returns a new registry that has read the topic after compaction, which also removed the tombstones. */
  compacted(): TestRegistry {
    const last = new Map(this.log.map((record) => [record.key?.toString('latin1'), record]));
    const survives = (record: TopicRecord) =>
      record.value !== null && last.get(record.key?.toString('latin1')) === record;
    return new TestRegistry(this.log.filter(survives));
  }

  /** Returns everything that a client can read, except the highest id. */
  contents(): Record<string, string> {
    const { state } = this;
    const scopes = [...new Set([...state.subjects(), ...state.configs.keys(), ...state.modes.keys()])];
    const urls = [
      ...['/subjects', '/subjects?deleted=true', '/contexts', '/config', '/mode'],
      ...['/schemas?subjectPrefix=:*:', '/schemas?subjectPrefix=:*:&deletedOnly=true'],
      ...scopes.map(encoded).flatMap((scope) => [`/config/${scope}`, `/mode/${scope}`]),
      ...state
        .subjects()
        .flatMap((subject) => state.versionsOf(subject))
        .flatMap(({ subject, version, id, guid }) => [
          `/schemas/ids/${id}`,
          `/schemas/ids/${id}/versions?deleted=true&subject=${encoded(subject)}`,
          `/schemas/guids/${encoded(guid)}`,
          `/subjects/${encoded(subject)}/versions/${version}/referencedby`,
        ]),
    ];
    return Object.fromEntries(urls.map((url) => [url, this.send(`GET ${url}`).response.body]));
  }

  #replay(record: TopicRecord): void {
    this.log.push(record);
    this.state.replay(record);
  }
}

/** Returns the canonical text of an Avro record. A field is `name`, `name=` with a default, or `name:Type`. */
export function avro(name: string, ...fields: string[]): string {
  return JSON.stringify({
    type: 'record',
    name,
    fields: fields.map((field) => {
      const [fieldName, type = 'int'] = field.replace('=', '').split(':');
      return { name: fieldName, type, ...(field.endsWith('=') && { default: 0 }) };
    }),
  });
}

/** Returns references to types that are registered under their own names. */
export function uses(...names: string[]) {
  return { references: names.map((name) => ({ name, subject: name, version: 1 })) };
}

export function schemaKey(subject: string, version: number): object {
  return { keytype: 'SCHEMA', subject, version, magic: 1 };
}
