/** The routes that read by subject, and the lists of subjects and schemas. */
import { propertyOf } from '../store/data-contracts.ts';
import type { SchemaVersion } from '../store/schema-content.ts';
import { contextOf, DEFAULT_CONTEXT, splitSubject } from '../store/subject-names.ts';
import {
  entryOf,
  requireVersion,
  requireVersions,
  schemaNotFound,
  subjectNotFound,
  textOf,
  visible,
} from './entries.ts';
import {
  flag,
  page,
  parameter,
  type RegistryCall,
  type RegistryOutcome,
  reply,
  replyText,
  subjectOf,
} from './registry-call.ts';

const ALL_CONTEXTS = ':*:';

export function listSubjects(call: RegistryCall): RegistryOutcome {
  const [deletedOnly, deleted] = [flag(call, 'deletedOnly'), flag(call, 'deleted')];
  const subjects = subjectsWithPrefix(call, call.context === DEFAULT_CONTEXT ? ALL_CONTEXTS : '').filter((subject) => {
    const isLive = call.state.latestOf(subject) !== undefined;
    return deletedOnly ? !isLive : isLive || deleted;
  });
  return reply(page(call, subjects));
}

export function listSchemas(call: RegistryCall): RegistryOutcome {
  const latestOnly = flag(call, 'latestOnly');
  const versions = subjectsWithPrefix(call, '').flatMap((subject) =>
    listed(call, call.state.versionsOf(subject)).slice(latestOnly ? -1 : 0),
  );
  return reply(page(call, versions).map((entry) => entryOf(call, entry)));
}

export function listVersions(call: RegistryCall): RegistryOutcome {
  const subject = subjectOf(call);
  const all = call.state.versionsOf(subject);
  const numbers = listed(call, all).map(({ version }) => version);
  if (flag(call, 'deletedOnly') ? all.length === 0 : numbers.length === 0) throw subjectNotFound(subject);
  return reply(page(call, numbers));
}

export function getVersion(call: RegistryCall): RegistryOutcome {
  return reply(entryOf(call, requireVersion(call, subjectOf(call), flag(call, 'deleted'))));
}

export function getVersionText(call: RegistryCall): RegistryOutcome {
  return replyText(textOf(call, requireVersion(call, subjectOf(call), flag(call, 'deleted'))));
}

export function listReferrers(call: RegistryCall): RegistryOutcome {
  const referrers = visible(call, call.state.referrersOf(requireVersion(call, subjectOf(call), true)));
  const ids = [...new Set(referrers.map(({ id }) => id))].sort((one, other) => one - other);
  return reply(page(call, ids));
}

/** Returns the latest version whose metadata has every given property. */
export function getByMetadata(call: RegistryCall): RegistryOutcome {
  const values = call.query.getAll('value');
  const wanted = [...new Map(call.query.getAll('key').map((key, index) => [key, values[index] ?? '']))];
  const found = requireVersions(call, subjectOf(call)).findLast(
    ({ content: { metadata } }) =>
      metadata !== undefined && wanted.every(([key, value]) => key === '' || propertyOf(metadata, key) === value),
  );
  if (found === undefined) throw schemaNotFound();
  return reply(entryOf(call, found));
}

export function listContexts(call: RegistryCall): RegistryOutcome {
  const prefix = parameter(call, 'contextPrefix') ?? '';
  const contexts = call.state.contexts().filter((context) => context.startsWith(prefix));
  return reply(page(call, contexts));
}

function listed(call: RegistryCall, versions: readonly SchemaVersion[]): readonly SchemaVersion[] {
  return flag(call, 'deletedOnly') ? versions.filter(({ deleted }) => deleted) : visible(call, versions);
}

/** A prefix selects subjects in one context, unless it starts with `:*:`. */
function subjectsWithPrefix(call: RegistryCall, defaultPrefix: string): string[] {
  const prefix = parameter(call, 'subjectPrefix') ?? defaultPrefix;
  const inAll = prefix.startsWith(ALL_CONTEXTS);
  const { context, name } = splitSubject(inAll ? prefix.slice(ALL_CONTEXTS.length) : prefix);
  return call.state
    .subjects()
    .filter((subject) => inAll || contextOf(subject) === (context ?? call.context))
    .filter((subject) => splitSubject(subject).name.startsWith(name));
}
