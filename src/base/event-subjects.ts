/** The names by which a filter can select an event. */

export const SUBJECT_FIELDS = ['topic', 'group', 'transactionalId', 'clientId'] as const;
export type SubjectField = (typeof SUBJECT_FIELDS)[number];

/** The log lines of denials and of config changes name a resource, and those of Metadata requests list topics. */
export function subjectsOf(fields: Readonly<Record<string, unknown>>): Record<SubjectField, string[]> {
  const { topic, topics, group, transactionalId, clientId, resourceType, resourceName, resource } = fields;
  const ofType = (type: string): unknown => (resourceType === type ? (resourceName ?? resource) : undefined);
  const names = (...values: unknown[]): string[] => values.filter((value) => typeof value === 'string');
  return {
    topic: names(topic ?? ofType('TOPIC'), ...(Array.isArray(topics) ? topics : [])),
    group: names(group ?? ofType('GROUP')),
    transactionalId: names(transactionalId ?? ofType('TRANSACTIONAL_ID')),
    clientId: names(clientId),
  };
}
