/** The routes that read by id or by GUID. Soft-deleted versions resolve too, because records still carry their ids. */
import type { SchemaVersion } from '../store/schema-content.ts';
import { contextOf, DEFAULT_CONTEXT, qualified, splitSubject } from '../store/subject-names.ts';
import { entryOf, schemaNotFound, textOf, visible } from './entries.ts';
import {
  flag,
  page,
  parameter,
  type RegistryCall,
  type RegistryOutcome,
  reply,
  replyText,
  withoutAlias,
} from './registry-call.ts';

export function getById(call: RegistryCall): RegistryOutcome {
  const found = requireId(call);
  const entry = entryOf(call, found);
  if (!flag(call, 'fetchMaxId')) return reply(entry);
  return reply({ ...entry, maxId: call.state.highestIds.get(contextOf(found.subject)) });
}

export function getTextById(call: RegistryCall): RegistryOutcome {
  return replyText(textOf(call, requireId(call)));
}

export function listSubjectsOfId(call: RegistryCall): RegistryOutcome {
  return reply(page(call, [...new Set(usesOfId(call).map(({ subject }) => subject))]));
}

export function listVersionsOfId(call: RegistryCall): RegistryOutcome {
  return reply(page(call, usesOfId(call)).map(({ subject, version }) => ({ subject, version })));
}

export function getByGuid(call: RegistryCall): RegistryOutcome {
  const versions = requireGuid(call);
  return reply(entryOf(call, versions.find(({ subject }) => contextOf(subject) === call.context) ?? versions[0]!));
}

export function listIdsOfGuid(call: RegistryCall): RegistryOutcome {
  const ids = new Map(requireGuid(call).map(({ subject, id }) => [contextOf(subject), id]));
  const sorted = [...ids.keys()].sort().map((context) => ({ context, id: ids.get(context) }));
  return reply(page(call, sorted));
}

function usesOfId(call: RegistryCall): readonly SchemaVersion[] {
  const { subject, id } = requireId(call);
  return visible(call, call.state.versionsWithId(contextOf(subject), id));
}

function requireId(call: RegistryCall): SchemaVersion {
  const { state } = call;
  const text = call.parameters[0]!;
  if (!/^\d{1,10}$/.test(text)) throw schemaNotFound(text);
  const id = Number(text);
  const named = parameter(call, 'subject') ?? '';
  const subject = withoutAlias(state, qualified(named, call.context));
  const found = state.versionWithId(contextOf(subject), id, subject);
  if (found?.subject === subject) return found;
  // A deserializer names the subject of its topic without a context, wherever the producer registered it. Every context
  // counts its ids from 1, so that subject takes precedence over an unrelated one with the same id.
  if (named !== '' && splitSubject(named).context === null && call.context === DEFAULT_CONTEXT) {
    for (const context of [...state.highestIds.keys()].sort()) {
      const elsewhere = state.versionWithId(context, id, qualified(named, context));
      if (elsewhere?.subject === qualified(named, context)) return elsewhere;
    }
  }
  if (found !== undefined) return found;
  throw schemaNotFound(text);
}

function requireGuid({ state, parameters }: RegistryCall): readonly SchemaVersion[] {
  const versions = state.versionsWithGuid(parameters[0]!.toLowerCase());
  if (versions.length === 0) throw schemaNotFound(parameters[0]);
  return versions;
}
