/** Reads what the control API does not return from the registry's own REST API, which has the same origin and login. */
import type { CompatibilityLevel } from '../../public/schemas.ts';
import { ApiError, send } from '../shell/api.ts';
import type { SchemaContent } from './schema-lines.ts';

export interface SubjectVersion {
  readonly subject: string;
  readonly version: number;
}

export interface SchemaId {
  readonly id: number;
  /** Each context has its own IDs, and a subject selects the context. It is empty for the default one. */
  readonly subject: string;
}

/** The registry's code for a missing permission. Its other response with status 403 says that it is off. */
const NOT_AUTHORIZED = 40301;

/** Returns null if no schema has this ID. */
export async function schemaWithId({ id, subject }: SchemaId, signal: AbortSignal): Promise<SchemaContent | null> {
  type Entry = Partial<SchemaContent> & { schema: string; schemaType?: SchemaContent['type'] };
  const entry = await read<Entry>(`/schemas/ids/${id}?${new URLSearchParams({ subject })}`, signal);
  return entry && { type: entry.schemaType ?? 'AVRO', schema: entry.schema, references: entry.references ?? [] };
}

/** Leaves out the versions that are deleted. */
export async function versionsWithId({ id, subject }: SchemaId, signal: AbortSignal): Promise<SubjectVersion[]> {
  return (
    (await read<SubjectVersion[]>(`/schemas/ids/${id}/versions?${new URLSearchParams({ subject })}`, signal)) ?? []
  );
}

/** Returns null unless the subject has a level of its own. */
export async function ownLevelOf(subject: string, signal: AbortSignal): Promise<CompatibilityLevel | null> {
  const config = await read<{ compatibilityLevel?: CompatibilityLevel }>(
    `/config/${encodeURIComponent(subject)}`,
    signal,
  );
  return config?.compatibilityLevel ?? null;
}

async function read<Result>(path: string, signal: AbortSignal): Promise<Result | null> {
  const { response, text } = await send(path, { signal });
  if (response.ok) return JSON.parse(text);
  if (response.status === 404) return null;
  const isJson = response.headers.get('content-type')?.includes('json') === true;
  const { error_code: errorCode, message = `HTTP ${response.status}` } = isJson ? JSON.parse(text) : {};
  if (errorCode === NOT_AUTHORIZED) throw new ApiError({ code: 'OTTLA_NOT_AUTHORIZED', message });
  throw new ApiError({ code: response.status === 403 ? 'OTTLA_NOT_ENABLED' : 'OTTLA_REQUEST_FAILED', message });
}
