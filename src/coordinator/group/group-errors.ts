/** The messages that accompany GROUP_ID_NOT_FOUND. */

export function unknownGroupMessage(groupId: string): string {
  return `No group with the id ${groupId} exists.`;
}

/** `expectedType` is the type of group that the request works on. */
export function wrongGroupTypeMessage(groupId: string, expectedType: string): string {
  return `This request needs a ${expectedType} group, but group ${groupId} has another type. List the groups to see its type.`;
}
