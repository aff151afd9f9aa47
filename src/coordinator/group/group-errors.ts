/** Returns the GROUP_ID_NOT_FOUND message for an API that supports only one type of group. */
export function groupNotFoundMessage(groupId: string, expectedType: string, existsWithOtherType: boolean): string {
  return existsWithOtherType
    ? `This request needs a ${expectedType} group, but group ${groupId} has another type. List the groups to see its type.`
    : `No group with the id ${groupId} exists.`;
}

export const NON_EMPTY_GROUP_MESSAGE = 'The group still has members. Stop its consumers first.';
