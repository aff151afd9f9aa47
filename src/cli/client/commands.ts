/** The table of client commands. Only the one that the user typed is defined, so the others do not slow startup. */

import type { Command } from 'commander';
import { defineCompletion } from '../completion/completion.ts';
import { defineAcls } from './acls.ts';
import { defineAdvance } from './advance.ts';
import { defineAdvice } from './advice.ts';
import { defineBroker } from './broker.ts';
import { defineChaos } from './chaos.ts';
import { type ClientCommand, clientCommandOf, type Select, type TypedCommand } from './client-command.ts';
import { defineClients } from './clients.ts';
import { defineCluster } from './cluster.ts';
import { CLIENT_COMMANDS, type ClientCommandName } from './command-names.ts';
import { defineConfigs } from './configs.ts';
import { addConnectionFlags, type ConnectionFlags } from './connection/connection-flags.ts';
import { defineConsume } from './consume/consume.ts';
import { defineCopy } from './copy.ts';
import { defineEvents } from './events.ts';
import { defineExplain } from './explain.ts';
import { defineFault } from './fault.ts';
import { watchRepeatedFlags } from './flags/repeated-flags.ts';
import { refuseUnknownSubcommand } from './flags/subcommand-hints.ts';
import { watchTimeFlags } from './flags/time-flags.ts';
import { defineGroups } from './groups.ts';
import { defineKdc } from './kdc.ts';
import { defineLogins } from './logins.ts';
import { defineProduce } from './produce/produce.ts';
import { defineQuotas } from './quotas.ts';
import { defineReset } from './reset.ts';
import { defineSchemas } from './schemas/schemas.ts';
import { defineSnapshot } from './snapshot.ts';
import { defineTopics } from './topics.ts';
import { defineTransactions } from './transactions.ts';
import { defineUsers } from './users.ts';
import { defineVerify } from './verify.ts';
import { defineWait, type WaitCommand } from './wait.ts';

export function addClientCommand(
  program: Command,
  name: ClientCommandName,
  onParsed: (command: ClientCommand | WaitCommand) => void,
): void {
  // Without this, the program would take `-v` for itself wherever it appears, even as the value of a flag.
  program.enablePositionalOptions(name !== 'wait');
  const command: Command = program
    .command(name)
    .description(CLIENT_COMMANDS[name])
    .enablePositionalOptions(false)
    .configureHelp({
      showGlobalOptions: true,
      visibleGlobalOptions: (each) => (each === command ? [] : sharedOptions()),
    });
  const sharedOptions = () => command.options.filter(({ hidden }) => !hidden);

  const words: string[] = [name];
  let subcommand: Command | undefined;
  command.hook('preSubcommand', (_, chosen) => {
    subcommand = chosen;
    words.push(chosen.name());
  });
  const typed = (): TypedCommand => ({
    words,
    args: subcommand?.args ?? [],
    flags: { ...command.opts<ConnectionFlags>(), dryRun: (subcommand ?? command).opts()['dryRun'] === true },
  });
  const select: Select = (run) =>
    onParsed(
      clientCommandOf(typed(), async (context) => {
        checkRepeatedFlags(context.output);
        reportTimeZones(context.output);
        await run(context);
      }),
    );

  const wholeProgram = (): Command => {
    const others = (Object.keys(CLIENT_COMMANDS) as ClientCommandName[]).filter((other) => other !== name);
    for (const other of others) addClientCommand(program, other, onParsed);
    return program;
  };

  const definitions: Record<ClientCommandName, (command: Command, select: Select) => void> = {
    wait: () => defineWait(command, select, onParsed),
    topics: defineTopics,
    produce: defineProduce,
    consume: defineConsume,
    schemas: defineSchemas,
    groups: defineGroups,
    copy: defineCopy,
    verify: defineVerify,
    configs: defineConfigs,
    acls: defineAcls,
    users: defineUsers,
    quotas: defineQuotas,
    cluster: defineCluster,
    clients: defineClients,
    transactions: defineTransactions,
    fault: defineFault,
    chaos: defineChaos,
    advice: defineAdvice,
    broker: defineBroker,
    kdc: defineKdc,
    logins: defineLogins,
    advance: defineAdvance,
    snapshot: defineSnapshot,
    reset: defineReset,
    explain: defineExplain,
    events: defineEvents,
    completion: () => defineCompletion(command, select, wholeProgram),
  };
  definitions[name](command, select);

  const checkRepeatedFlags = watchRepeatedFlags(command);
  const reportTimeZones = watchTimeFlags(command);
  if (name !== 'completion') addConnectionFlags(command);
  // A word after `wait` is more likely to be an address, for which usage-hints.ts has advice.
  if (command.commands.length + command.registeredArguments.length === 0 && name !== 'wait') {
    program.hook('preSubcommand', ({ args }) => refuseUnknownSubcommand(command, args.slice(1)));
  }
}
