/** Notes each lost race, with what the client's other requests reveal about the call that lost it. */
import { fieldText } from '../../base/event-log.ts';
import type { ConnectionLibraries } from '../evidence/connection-libraries.ts';
import { type LostRace, RACE_NOTES_MAX, type RaceNote, type RaceNotes } from '../evidence/race-notes.ts';
import type { RequestContext } from '../handler.ts';

export class RaceRecorder {
  readonly #notes: RaceNotes;
  readonly #libraries: ConnectionLibraries;
  /** Only Metadata reveals the library, and its other requests may use another connection. */
  readonly #kafkajsClientIds = new Set<string>();
  readonly #creators = new WeakSet<object>();
  /** The notes of each connection's latest Metadata request. */
  readonly #awaitingRetry = new WeakMap<object, RaceNote[]>();

  constructor(notes: RaceNotes, libraries: ConnectionLibraries) {
    this.#notes = notes;
    this.#libraries = libraries;
  }

  receivedCreateTopics({ connection }: RequestContext): void {
    this.#creators.add(connection);
  }

  receivedMetadata(context: RequestContext, topics: readonly string[]): void {
    if (this.#libraries.libraryOf(context) === 'kafkajs') {
      if (this.#kafkajsClientIds.size === RACE_NOTES_MAX) this.#kafkajsClientIds.clear();
      this.#kafkajsClientIds.add(fieldText(context.clientId ?? ''));
    }
    const requested = new Set<string | null>(topics);
    for (const note of this.#awaitingRetry.get(context.connection) ?? []) note.wasRetried = requested.has(note.topic);
    this.#awaitingRetry.set(context.connection, []);
  }

  lost(context: RequestContext, race: LostRace): void {
    const clientId = fieldText(context.clientId ?? '');
    const libraryOfClientId = this.#kafkajsClientIds.has(clientId) ? 'kafkajs' : null;
    const note: RaceNote = {
      ...race,
      topic: race.topic && fieldText(race.topic),
      clientId,
      timeMs: context.receivedAtMs,
      library: race.api === 'Metadata' ? this.#libraries.libraryOf(context) : libraryOfClientId,
      isCreator: this.#creators.has(context.connection),
      wasRetried: false,
      isCleared: false,
    };
    this.#notes.add(note);
    if (race.api === 'Metadata') this.#awaitingRetry.get(context.connection)?.push(note);
  }
}
