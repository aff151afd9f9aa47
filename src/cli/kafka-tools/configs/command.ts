/** `kafka-configs`, which describes and alters settings, quotas and SCRAM credentials. */
import type { Tool } from '../tool.ts';
import { CONNECTION_OPTIONS, readSettings } from '../tool-connection.ts';
import { ToolError } from '../tool-error.ts';
import type { ToolOptions } from '../tool-options.ts';
import { alterClients, describeClients } from './clients.ts';
import { type Changes, ENTITY_OPTIONS, entitiesOf } from './entities.ts';
import { alterResource, describeResources, isResource } from './resources.ts';

export const kafkaConfigs: Tool = {
  summary: 'Describes and alters settings, client quotas and SCRAM credentials.',
  options: {
    ...CONNECTION_OPTIONS,
    describe: { help: "print an entity's own settings" },
    all: { help: 'with --describe, also print inherited settings' },
    alter: { help: "change an entity's settings" },
    'add-config': { value: 'list', help: 'the settings to set, such as a=1,b=[x,y]' },
    'add-config-file': { value: 'file', help: 'a properties file with the settings to set' },
    'delete-config': { value: 'list', help: 'the names of the settings to remove' },
    ...ENTITY_OPTIONS,
    force: { help: 'do not ask for confirmation, which this command never does' },
    'bootstrap-controller': 'unimplemented',
    'zk-tls-config-file': 'unimplemented',
  },
  async run({ options, output, connect }) {
    const action = options.oneOf(['describe', 'alter']);
    options.refuseWith('describe', ['add-config', 'add-config-file', 'delete-config']);
    const entities = entitiesOf(options);
    const first = entities[0]!;
    if (action === 'describe') {
      const { session } = await connect();
      const lines = isResource(first)
        ? describeResources(session, first, { isAll: options.has('all') })
        : await describeClients(session, entities);
      for await (const line of lines) await output.lines([line]);
      return 0;
    }
    const changes = changesOf(options);
    const connection = await connect();
    await (isResource(first)
      ? alterResource(connection.session, first, changes)
      : alterClients({ connection, options }, entities, changes));
    const { type, name } = first;
    const subject =
      name === '' ? `default config for ${type} in the cluster` : `config for ${type.slice(0, -1)} ${name}`;
    await output.lines([`Completed updating ${subject}.`]);
    return 0;
  },
};

function changesOf(options: ToolOptions): Changes {
  options.refuseWith('add-config', ['add-config-file']);
  const file = options.get('add-config-file');
  const added = new Map(file === undefined ? parsePairs(options.get('add-config') ?? '') : readSettings(file));
  const deleted = options.all('delete-config').flatMap((list) => list.match(/[^,\s]+/g) ?? []);
  if (file === undefined && added.size + deleted.length === 0) {
    throw new ToolError('--alter needs --add-config, --add-config-file or --delete-config.');
  }
  for (const name of added.keys()) {
    if (/[^\w$.-]/.test(name)) throw new ToolError(`The name "${name}" may have only letters, digits and $ . _ -`);
    if (deleted.includes(name)) throw new ToolError(`${name} cannot be both added and deleted.`);
  }
  return [...deleted.map((name) => [name, null] as const), ...added];
}

/** The error does not quote the text, which may contain a password. */
function parsePairs(list: string): [string, string][] {
  return (list.match(/(?:\[[^\]]*\]|[^,])+/g) ?? []).map((pair) => {
    const [, name, value] = /^([^=]+)=(.*)$/s.exec(pair) ?? [];
    if (value === undefined || value.replace(/\[[^\]]*\]/g, '').includes('=')) {
      throw new ToolError('--add-config takes name=value pairs. Put a value with "," or "=" in brackets: a=1,b=[x,y].');
    }
    return [name!.trim(), value.replace(/[[\]]/g, '').trim()];
  });
}
