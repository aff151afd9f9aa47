/** Describes a group with an API that an older broker lacks, or that a feature level disables. */

import { quoted } from '../../../base/phrases.ts';
import { errorName } from '../../../wire/errors.ts';
import { assertSuccess, nullIfUnsupported } from '../request-errors.ts';

/** Resolves with null if the broker has no group of the API's type with this ID. */
export async function describedIfPresent<Group extends { errorCode: number; errorMessage: string | null }>(
  id: string,
  send: () => Promise<{ readonly body: { readonly groups: readonly Group[] } }>,
): Promise<Group | null> {
  // Only a classic group can have an empty ID, and the other types' requests reject it.
  if (id === '') return null;
  const response = await send().catch(nullIfUnsupported);
  if (response === null) return null;
  const group = response.body.groups[0]!;
  const error = errorName(group.errorCode);
  if (error === 'GROUP_ID_NOT_FOUND' || error === 'UNSUPPORTED_VERSION') return null;
  assertSuccess(`describe group ${quoted(id)}`, group);
  return group;
}
