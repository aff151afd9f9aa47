import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import type { MessageSchema } from '../../src/wire/schema.ts';

const folder = join(import.meta.dirname, '../../src/wire/schema');

/** Returns every message schema in the source tree, by name. */
export async function allSchemas(): Promise<Map<string, MessageSchema>> {
  const schemas = new Map<string, MessageSchema>();
  for (const file of readdirSync(folder)) {
    // Benchmarks run from compiled output, where declarations and source maps sit next to the code.
    if (!/(?<!\.d)\.(ts|js)$/.test(file)) continue;
    const module: Record<string, unknown> = await import(join(folder, file));
    for (const exported of Object.values(module)) {
      const schema = exported as MessageSchema; // schema files export nothing but schemas
      schemas.set(schema.name, schema);
    }
  }
  return schemas;
}
