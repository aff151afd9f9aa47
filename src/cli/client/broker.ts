/** `ottla broker` */
import type { Command } from 'commander';
import { formatEndpoint } from '../../config/listeners.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { INT32_MAX, wholeNumber } from './flags/flag-values.ts';

const ACTIONS = [
  ['kill', 'Killed', 'crash a broker, which stays down until it is restarted'],
  ['restart', 'Restarted', 'start a broker again with its data; a running one is stopped first'],
  ['pause', 'Paused', 'freeze a broker, whose connections stay open'],
  ['isolate', 'Isolated', 'disconnect a broker from clients and other brokers'],
  ['heal', 'Healed', "end a broker's pause or isolation"],
] as const;

export function defineBroker(broker: Command, select: Select): void {
  defaultSubcommand(broker, 'list')
    .description('list the brokers with their states (the default)')
    .action(() => select(list));
  for (const [action, done, description] of ACTIONS) {
    broker
      .command(action)
      .description(description)
      .argument('<id>', 'the ID of the broker', wholeNumber(0, INT32_MAX))
      .action((nodeId: number) =>
        select(async ({ http, output }) => {
          await http(`${action}Broker`, { broker: nodeId });
          await output.done({ nodeId, action }, `${done} broker ${nodeId}.`);
        }),
      );
  }
  broker
    .command('recover')
    .description('bring back all brokers, and wait until every ISR is full')
    .action(() =>
      select(async ({ http, output }) => {
        await http('recover', {});
        await output.done({ action: 'recover' }, 'All brokers are running and in sync.');
      }),
    );
  addExamples(
    broker,
    [
      ['ottla broker', 'which broker is the controller?'],
      ['ottla broker kill 2', 'its partitions get new leaders'],
      ['ottla broker restart 2', 'it rejoins with its data'],
    ],
    'Changes need a local cluster, such as that of "ottla --brokers 3". To start a broker, run "ottla start".',
  );
}

async function list({ http, output }: Context): Promise<void> {
  const { brokers, controllers, activeController } = await http('describeCluster', {});
  const listed = brokers.map(({ nodeId, host, port, state, localState }) => ({
    nodeId,
    address: host === null || port === null ? null : formatEndpoint({ host, port }),
    state: localState === null || localState === 'running' ? state : localState,
    controller: nodeId === activeController ? 'active' : controllers.includes(nodeId) ? 'standby' : null,
  }));
  const rows = listed.map(({ nodeId, address, state, controller }) => [nodeId, address, state, controller]);
  const table = { columns: ['ID', 'ADDRESS', 'STATE', 'CONTROLLER'], rows };
  await output.result(listed, output.table(table, 'There are no brokers.'));
}
