/** The bodies of the responses, for the OpenAPI description. */

import * as v from 'valibot';
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import { SCHEMA_TYPES } from '../../client/schemas/registry-entries.ts';

export function registrySchemas() {
  const text = v.string();
  const whole = v.pipe(v.number(), v.integer());
  const about = (schema: v.GenericSchema, description: string) => v.pipe(schema, v.description(description));
  const type = v.picklist(SCHEMA_TYPES);
  const summary = { subject: text, version: whole, id: whole, type };
  const registered = {
    ...summary,
    guid: about(v.nullable(text), 'Null if the registry has no GUIDs.'),
    schema: about(text, 'The canonical text.'),
    references: v.array(v.object({ name: text, subject: text, version: whole })),
  };
  return {
    SubjectSummary: about(v.object(summary), 'A subject with its latest version.'),
    RegisteredSchema: v.object(registered),
    SchemaDetails: v.object({
      ...registered,
      versions: about(v.array(whole), 'All versions of the subject that are not deleted.'),
      compatibility: about(v.picklist(COMPATIBILITY_LEVELS), "The subject's own level, or else the global one."),
      referencedBy: v.array(v.object({ subject: text, version: whole })),
    }),
    SchemaCheck: v.object({
      compatible: about(v.boolean(), 'Whether a registration would be accepted.'),
      messages: about(v.array(text), 'Each names a field, the rule that it breaks, and the remedy.'),
    }),
    RecordSchema: about(
      v.object({
        id: whole,
        type,
        message: v.optional(about(text, 'The full name of the Protobuf message.')),
        idIn: v.optional(about(v.picklist(['header']), 'Present only if a header names the schema.')),
      }),
      'The schema that a key or a value names. Only decode adds it.',
    ),
  };
}
