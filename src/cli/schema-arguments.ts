/** Parses `--schema subject=file`, and reads the files. */
import { InvalidArgumentError } from 'commander';
import { readSchemaFile } from '../local/schema-file.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import type { StartupSchema } from '../toolkit/control-api/seeds/startup-schemas.ts';

export interface SchemaArgument {
  readonly subject: string;
  readonly path: string;
}

export function collectSchema(text: string, schemas: readonly SchemaArgument[] = []): SchemaArgument[] {
  const [, subject, path] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (subject !== undefined && path !== undefined) return [...schemas, { subject, path }];
  throw new InvalidArgumentError('It must be of the form subject=file, such as orders-value=order.avsc.');
}

export function oneSchemaDir(folder: string, previous?: string): string {
  if (previous === undefined) return folder;
  throw new InvalidArgumentError('It can be given only once. Name a folder that contains both.');
}

/** Throws a StartError. */
export function readSchemas(schemaArguments: readonly SchemaArgument[]): StartupSchema[] {
  try {
    return schemaArguments.map((argument) => ({ ...argument, ...readSchemaFile(argument.path) }));
  } catch (error) {
    return rejectSeeds(error);
  }
}
