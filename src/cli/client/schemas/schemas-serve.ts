/** The flags of `ottla schemas serve`. */
import { type Command, InvalidArgumentError } from 'commander';
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import { isInternalTopic, topicNameProblem } from '../../../base/topic-name.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';
import { DEFAULT_REGISTRY_PORT, SERVE_DEFAULTS, type ServeOptions } from '../../registry-service/serve-options.ts';
import { serveRegistry } from '../../registry-service/serve-registry.ts';
import type { Select } from '../client-command.ts';
import { oneOf, wholeNumber } from '../flags/flag-values.ts';

type ServeFlags = Partial<Omit<ServeOptions, 'listeners'>> & { readonly host?: string; readonly registryPort?: number };

export function defineServe(serve: Command, select: Select): void {
  const { topic, group, replicationFactor, compatibility } = SERVE_DEFAULTS;
  serve
    .description('run the schema registry as its own service, on any Kafka cluster')
    .option('--registry-port <port>', `0 picks a free port (default ${DEFAULT_REGISTRY_PORT})`, wholeNumber(0, 65_535))
    .option('--host <address>', 'address to listen on (default 127.0.0.1 and ::1)', nonEmpty)
    .option('--advertise <host>', 'the name under which other registries know this one', nonEmpty)
    .option('--topic <name>', `the topic of the schemas (default ${topic})`, topicName)
    .option('--group <id>', `the group that elects the writer (default ${group})`, nonEmpty)
    .option(
      '--replication-factor <count>',
      `of a new topic, at most the number of brokers (default ${replicationFactor})`,
      wholeNumber(1, 32_767),
    )
    .option('--compatibility <level>', `the level until one is set (default ${compatibility})`, (text) =>
      oneOf(COMPATIBILITY_LEVELS)(text.toUpperCase().replaceAll('-', '_')),
    )
    .option('--read-only', 'never become the writer')
    .option('--allowed-hosts <names>', 'public host names that URLs may have, or *', list)
    .option('--allowed-origins <origins>', 'web pages that may call the registry (CORS), or *', list)
    .option('--allowed-methods <methods>', 'the HTTP methods that those pages may use (default all)', list)
    .action(({ host = 'localhost', registryPort: port = DEFAULT_REGISTRY_PORT, ...flags }: ServeFlags) =>
      select(async ({ properties }) => {
        if (serve.parent?.opts()['registry'] !== undefined) {
          throw new TestkitError(
            'OTTLA_INVALID_ARGUMENT',
            '"serve" takes no --registry. Use --registry-port and --host.',
          );
        }
        await serveRegistry(properties, { ...SERVE_DEFAULTS, ...flags, listeners: [{ host, port }] });
      }),
    );
}

function nonEmpty(text: string): string {
  if (text.trim() === '') throw new InvalidArgumentError('It must not be empty.');
  return text;
}

function topicName(text: string): string {
  if (topicNameProblem(text) === null && !isInternalTopic(text)) return text;
  throw new InvalidArgumentError('It must be a valid name of a topic that is not internal.');
}

function list(text: string): string[] {
  return text.match(/[^,\s]+/g) ?? [];
}
