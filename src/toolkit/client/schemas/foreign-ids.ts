/** Finds schema ids from another registry, which name another topic's schema in this one. */
import { quoted } from '../../../base/phrases.ts';
import type { EncodedRecord } from '../records/encoded-record.ts';
import { MISSES_MAX } from './record-schemas.ts';
import { LookupNeeded } from './registered-messages.ts';
import { RegistryApi } from './registry-api.ts';
import { subjectsOfId } from './registry-entries.ts';
import { carriedId, type RecordField } from './schema-ids.ts';
import type { MappingSession } from './topic-mapping.ts';
import { fieldsNeedingIds } from './unused-subjects.ts';

export class ForeignIds {
  readonly #session: MappingSession;
  readonly #topic: string;
  readonly #subjectsById = new Map<number, readonly string[]>();
  /** Any binary data may resemble an id, so the lookups that find nothing are limited. */
  #misses = 0;
  #fieldsWithSubject: readonly RecordField[] | undefined;

  constructor(session: MappingSession, topic: string) {
    this.#session = session;
    this.#topic = topic;
  }

  /** Says why readers would decode the field with a wrong schema, or returns null. Throws a LookupNeeded. */
  problem(record: EncodedRecord, field: RecordField, hasSubject: boolean): string | null {
    const id = carriedId(field, record);
    if (id === null || !(hasSubject || this.#hasAnySubject())) return null;
    const subjects = this.#subjectsById.get(id) ?? (this.#misses < MISSES_MAX ? null : []);
    if (subjects === null) throw new LookupNeeded(() => this.#lookUp(id));
    const topics = record.origin ? [this.#topic, record.origin] : [this.#topic];
    if (subjects.length === 0 || subjects.some((subject) => topics.some((topic) => belongs(subject, topic, field))))
      return null;
    const problem = `${field} has the schema id ${id}, which belongs to subject ${quoted(subjects[0]!)} here, so consumers would misread it.`;
    return hasSubject ? problem : `${problem} Register ${quoted(`${this.#topic}-${field}`)} to encode it.`;
  }

  /** A topic without any subject may follow another naming strategy, under which every id is possible. */
  #hasAnySubject(): boolean {
    if (this.#fieldsWithSubject !== undefined) return this.#fieldsWithSubject.length > 0;
    throw new LookupNeeded(async () => {
      this.#fieldsWithSubject = await fieldsNeedingIds(this.#session, this.#topic);
    });
  }

  async #lookUp(id: number): Promise<void> {
    const subjects = await subjectsOfId(new RegistryApi(this.#session), id);
    this.#subjectsById.set(id, subjects);
    if (subjects.length === 0) this.#misses++;
  }
}

/** Under TopicRecordNameStrategy, a record's name follows the topic's, and it has no hyphen. */
function belongs(subject: string, topic: string, field: RecordField): boolean {
  const rest = subject.startsWith(`${topic}-`) ? subject.slice(topic.length + 1) : '-';
  return rest === 'key' || rest === 'value' ? rest === field : !rest.includes('-');
}
