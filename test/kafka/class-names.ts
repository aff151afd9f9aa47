// The names of Apache Kafka's test classes.

export interface LeftOut {
  readonly reason: string;
  readonly classes: readonly string[];
}

export const inPackage = (name: string, simpleNames: readonly string[]): string[] =>
  simpleNames.map((simple) => `${name}.${simple}`);

/** Returns the heading under which the class counts in the table of docs/internals/testing.md. */
export function moduleOf(className: string): string {
  if (className.startsWith('org.apache.kafka.clients.')) return 'clients-integration-tests';
  if (className.startsWith('org.apache.kafka.streams.')) return 'streams-integration-tests';
  if (className.startsWith('org.apache.kafka.connect.')) return 'connect-runtime';
  return 'core, server, storage and tools';
}
