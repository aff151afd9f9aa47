/** Checks that the topics of a start are mapped to schemas and messages that exist. */

import { blame } from '../../../base/blame.ts';
import { quoted } from '../../../base/phrases.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { checkPlainSchemas } from '../../client/schemas/field-schemas.ts';
import { mappingIn } from '../../client/schemas/topic-mapping.ts';
import { TestkitError } from '../../public/errors.ts';
import type { StartupState } from '../reset/startup-state.ts';

/**
 * A snapshot's topics are exempt, because the user cannot correct them before the start. After a start that registers no
 * schemas, the application may register them.
 */
export async function checkMappings(
  session: ClientSession,
  { topics = [], from, schemas = [], schemaExport }: Partial<StartupState>,
): Promise<void> {
  if (schemas.length === 0 && schemaExport === undefined) return;
  for (const { name, configs } of topics) {
    if (from?.topics.some((topic) => topic.name === name)) continue;
    const source = `The schema mapping of topic ${quoted(name)}`;
    for (const prefix of ['ottla.key', 'ottla.value']) {
      if (configs.get(`${prefix}.message`) && !configs.get(`${prefix}.schema`)) {
        const error = new TestkitError(
          'OTTLA_INVALID_ARGUMENT',
          `${source}: ${prefix}.message requires ${prefix}.schema.`,
        );
        throw blame(error, `topics/${name}/configs/${prefix}.message`, `topics/${name}`);
      }
    }
    await checkPlainSchemas(session, name, mappingIn(configs)).catch((cause: unknown) => {
      if (!(cause instanceof TestkitError)) throw cause;
      throw new TestkitError(cause.code, `${source}: ${cause.message}`, { cause: blame(cause, `topics/${name}`) });
    });
  }
}
