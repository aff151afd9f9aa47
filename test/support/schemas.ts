import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { MessageSchema } from '../../src/wire/schema.ts';

const folder = join(import.meta.dirname, '../../src/wire/schema');

/** Returns every message schema in the source tree, by name. */
export async function allSchemas(): Promise<Map<string, MessageSchema>> {
  // Benchmarks run from compiled output, where declarations and source maps sit next to the code.
  const files = readdirSync(folder).filter((file) => /(?<!\.d)\.(ts|js)$/.test(file));
  // Only a relative path leads to the same modules as the tests' static imports (gate/stripped-source.ts).
  const modules = await Promise.all(files.map((file) => import(/* @vite-ignore */ `../../src/wire/schema/${file}`)));
  // Schema files export nothing but schemas.
  const schemas = modules.flatMap((module) => Object.values<MessageSchema>(module));
  return new Map(schemas.map((schema) => [schema.name, schema]));
}
