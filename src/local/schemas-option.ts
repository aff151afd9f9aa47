/** Checks the `schemas` option of `Broker.start`, and the schemas that its topics name. */
import * as v from 'valibot';
import { blame } from '../base/blame.ts';
import { quoted } from '../base/phrases.ts';
import { rejectSeeds } from '../node/startup-seeds.ts';
import { checked } from '../toolkit/client/checked-input.ts';
import { hasSchema } from '../toolkit/client/schemas/schema-options.ts';
import { schemaTextOf } from '../toolkit/client/schemas/subject-changes.ts';
import { newSchemaFields, produceOptionFields } from '../toolkit/control-api/schemas/operations.ts';
import type { StartupSchema } from '../toolkit/control-api/seeds/startup-schemas.ts';
import type { ProduceOptions } from '../toolkit/public/schemas.ts';
import type { BrokerOptions } from './broker-options.ts';
import { invalidOption } from './checked-options.ts';

const EXAMPLE = "{ type: 'AVRO', schema }";

/** The files of a project file's schemas, to which their imports are relative. The public option has no such field. */
export const schemaPaths = new WeakMap<object, { readonly path: string }>();

/** Throws a StartError. */
export function schemasOption(schemas: BrokerOptions['schemas'] = {}): StartupSchema[] {
  if (Symbol.iterator in schemas) {
    throw invalidOption(`'schemas' must be a plain object, such as { 'orders-value': ${EXAMPLE} }`);
  }
  return Object.entries(schemas).map(([subject, given]) => {
    const name = `schemas[${quoted(subject)}]`;
    if (subject === '') throw invalidOption(`${name} needs the name of a subject`);
    if (typeof given !== 'object' || given === null || !('schema' in given)) {
      throw invalidOption(
        `${name} must be an object with the field 'schema', such as ${EXAMPLE}`,
        `schemas/${subject}`,
      );
    }
    try {
      checked(name, v.strictObject(newSchemaFields()), given, { abortEarly: true });
      return {
        ...given,
        ...schemaPaths.get(given),
        source: name,
        subject,
        type: given.type ?? 'AVRO',
        schema: schemaTextOf(given),
      };
    } catch (error) {
      return rejectSeeds(blame(error, `schemas/${subject}`));
    }
  });
}

/** Throws a TestkitError or a StartError. */
export function checkEncoding(topic: string, options: ProduceOptions, hasRecords: boolean): void {
  const names = Object.entries(options).flatMap(([option, value]) => (value === undefined ? [] : option));
  if (names.length === 0) return;
  const name = `topic ${quoted(topic)}`;
  const key = `topics/${topic}`;
  try {
    checked(name, v.strictObject(produceOptionFields()), options);
  } catch (error) {
    throw blame(error, key);
  }
  if (options.partitioner !== undefined && !hasRecords) {
    throw invalidOption(
      `${name} has 'partitioner', which applies only to its 'records'. Pass it to produce() instead`,
      key,
    );
  }
  const given = names.find((option) => option !== 'partitioner');
  if (given === undefined) return;
  if (!hasSchema(options)) throw invalidOption(`${name} has '${given}', which needs 'keySchema' or 'valueSchema'`, key);
  if (hasRecords || options.schemaIdIn === 'none') return;
  throw invalidOption(
    `${name} names a schema, but has no 'records' to encode. To register a schema, use 'schemas'`,
    key,
  );
}
