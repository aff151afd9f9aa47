/** Checks that the object which a dialog shows still exists, because an action by name would create it or hit its successor. */
import type { GroupDetails } from '../../public/groups.ts';
import type { SchemaDetails } from '../../public/schemas.ts';
import { call, hasCode } from '../shell/api.ts';

export interface Guard {
  /** Begins a sentence. */
  readonly name: string;
  /** It may also reject with OTTLA_NOT_FOUND. */
  isUnchanged(): Promise<boolean>;
}

export class ReplacedError extends Error {}

/** Returns a check that keeps failing once it has, because a user or a group has no ID that would show a replacement. */
export function checkOf(guard: Guard | undefined): () => Promise<void> {
  let isGone = false;
  return async () => {
    if (guard === undefined) return;
    try {
      if (!isGone && !(await guard.isUnchanged())) isGone = true;
    } catch (error) {
      if (!hasCode(error, 'OTTLA_NOT_FOUND')) throw error;
      isGone = true;
    }
    if (isGone)
      throw new ReplacedError(
        `${guard.name} was deleted or replaced after this dialog opened, so nothing is changed. Cancel to see what exists now.`,
      );
  };
}

export function topicGuard(topic: string, id: string | undefined): Guard {
  const isUnchanged = async (): Promise<boolean> =>
    (await call('topicStatistics', { topic, internal: true })).some((each) => each.id === (id ?? each.id));
  return { name: `Topic ${topic}`, isUnchanged };
}

/** A group has no ID, but one that was created again has other offsets. Members may advance them. */
export function groupGuard({ id, partitions, members }: GroupDetails): Guard {
  const offsetsOf = (all: typeof partitions): Map<string, number> =>
    new Map(all.map(({ topic, partition, committedOffset }) => [`${topic}-${partition}`, committedOffset ?? -1]));
  const isUnchanged = async (): Promise<boolean> => {
    const now = offsetsOf((await call('describeGroup', { group: id })).partitions);
    return [...offsetsOf(partitions)].every(([name, offset]) =>
      members.length > 0 ? (now.get(name) ?? -1) >= offset : (now.get(name) ?? -1) === offset,
    );
  };
  return { name: 'The group, or an offset of it,', isUnchanged };
}

export function userGuard(name: string): Guard {
  return {
    name: `User ${name}`,
    isUnchanged: async () => (await call('listUsers', {})).some((each) => each.name === name),
  };
}

export function subjectGuard({ subject, version, id }: SchemaDetails): Guard {
  const isUnchanged = async (): Promise<boolean> => (await call('describeSchema', { subject, version })).id === id;
  return { name: `Version ${version} of ${subject}`, isUnchanged };
}
