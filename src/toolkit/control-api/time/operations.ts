import * as v from 'valibot';
import { parseDuration } from '../../client/duration.ts';
import type { NodeOperations } from '../link/cluster-links.ts';
import type { Implementations } from '../operation.ts';
import { advance, leadAdvance } from './advance.ts';
import {
  ageLocks,
  ageTokens,
  awaitMetadata,
  cleanLogs,
  expireInCoordinator,
  markLogs,
  updateAges,
} from './advance-steps.ts';
import { expireInGroup, expireMember } from './expire-member.ts';

const NAME_LENGTH_MAX = 8000;

const name = (description: string) =>
  v.pipe(
    v.string(),
    v.nonEmpty('must have at least one character'),
    v.maxLength(NAME_LENGTH_MAX, `must have at most ${NAME_LENGTH_MAX} characters`),
    v.description(description),
  );

export const timeOperations = {
  advance: {
    input: () =>
      v.strictObject({
        duration: v.pipe(
          v.union([v.string(), v.number()], 'must be a duration such as "8d", or a number of milliseconds'),
          v.description('A duration such as `8d`, `1h30m` or `500ms`, or a number of milliseconds. At most 3650 days.'),
        ),
      }),
    run: async ({ cluster }, { duration }) => advance(cluster, parseDuration(duration, { subject: 'The duration' })),
  },
  expireMember: {
    input: () =>
      v.strictObject({
        group: name('The ID of the group.'),
        memberId: name('The ID of the member, or the `group.instance.id` of a static member.'),
      }),
    run: expireMember,
  },
} satisfies Implementations;

export const timeNodeOperations: NodeOperations = [
  leadAdvance,
  markLogs,
  updateAges,
  ageLocks,
  ageTokens,
  awaitMetadata,
  expireInCoordinator,
  cleanLogs,
  expireInGroup,
];
