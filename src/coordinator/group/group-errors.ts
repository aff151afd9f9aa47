/** The message of GROUP_ID_NOT_FOUND for a request that works on groups of one type. */
export function groupNotFoundMessage(groupId: string, expectedType: string, existsWithOtherType: boolean): string {
  return existsWithOtherType
    ? `This request needs a ${expectedType} group, but group ${groupId} has another type. List the groups to see its type.`
    : `No group with the id ${groupId} exists.`;
}
