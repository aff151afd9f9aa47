/** A topic's settings can name the schemas of keys and values that carry no schema id. */
import type { PlainSchemas } from '../../public/schemas.ts';
import type { ClientSession } from '../client-session.ts';
import { settingsOf } from '../records/target-topics.ts';
import type { RegistrySession } from './registry-api.ts';

export type MappingSession = RegistrySession &
  Partial<Pick<ClientSession, 'client' | 'permissions' | 'mayHaveSubjects'>>;

const SETTINGS = ['ottla.key.schema', 'ottla.key.message', 'ottla.value.schema', 'ottla.value.message'];

/** Returns no schema for a topic that does not exist, or whose settings the caller may not describe. */
export async function topicMapping(
  { client, permissions }: MappingSession,
  topic: string,
  onDenied?: () => void,
): Promise<PlainSchemas> {
  if (client === undefined || permissions?.().allowsSilently('DESCRIBE_CONFIGS', 'TOPIC', topic) === false) return {};
  return mappingIn((await settingsOf({ client }, 'topic', [topic], SETTINGS, onDenied)).get(topic));
}

export function mappingIn(settings: ReadonlyMap<string, unknown> | undefined): PlainSchemas {
  const mapping: { -readonly [Name in keyof PlainSchemas]: PlainSchemas[Name] } = {};
  const text = (name: string): string => String(settings?.get(name) ?? '').trim();
  for (const field of ['key', 'value'] as const) {
    const [schema, message] = [text(`ottla.${field}.schema`), text(`ottla.${field}.message`)];
    if (schema === '') continue;
    mapping.schemaIdIn = 'none';
    mapping[`${field}Schema`] = /^\d+$/.test(schema) ? Number(schema) : schema;
    if (message !== '') mapping[`${field}Message`] = message;
  }
  return mapping;
}
