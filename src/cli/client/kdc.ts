/** `ottla kdc` */

import type { Command } from 'commander';
import { formatDuration } from '../../toolkit/client/duration.ts';
import { parseClockOffset, parseLifetime, parseTicketLifetime } from '../../toolkit/control-api/kdc/kdc-durations.ts';
import type { KdcChange } from '../../toolkit/public/kerberos.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { flagValue, given } from './flags/flag-values.ts';

interface SetFlags {
  readonly ticketLifetime?: number;
  readonly renewLifetime?: number;
  readonly clockOffset?: number;
}

export function defineKdc(kdc: Command, select: Select): void {
  const apply = (change: KdcChange, done: string): void =>
    select(async ({ http, output }) => output.done(await http('changeKdc', change), done));

  defaultSubcommand(kdc, 'status')
    .description('show the address and the settings of the KDC (the default)')
    .action(() => select(status));

  kdc
    .command('stop')
    .description('refuse connections; existing tickets stay valid')
    .action(() => apply({ running: false }, 'Stopped the KDC.'));

  kdc
    .command('start')
    .description('accept connections again, on the same port')
    .action(() => apply({ running: true }, 'Started the KDC.'));

  kdc
    .command('set')
    .description("change the lifetimes of new tickets, or the KDC's clock")
    .option('--ticket-lifetime <duration>', 'the longest lifetime, such as 30s', flagValue(parseTicketLifetime))
    .option(
      '--renew-lifetime <duration>',
      'how long a ticket can be renewed; 0 disables renewal',
      flagValue(parseLifetime),
    )
    .option('--clock-offset <duration>', 'how far the clock is ahead, such as 10m or -10m', flagValue(parseClockOffset))
    .action(({ ticketLifetime, renewLifetime, clockOffset }: SetFlags) => {
      const change = given({
        ticketLifetimeMs: ticketLifetime,
        renewLifetimeMs: renewLifetime,
        clockOffsetMs: clockOffset,
      });
      if (Object.keys(change).length === 0)
        kdc.error('error: set needs --ticket-lifetime, --renew-lifetime or --clock-offset.');
      apply(change, 'Changed the KDC. Tickets that were already issued stay as they are.');
    });

  addExamples(
    kdc,
    [
      ['ottla kdc set --ticket-lifetime 30s', 'clients must log in again'],
      ['ottla kdc set --clock-offset -10m', 'clock skew'],
      ['ottla kdc stop', 'an outage of the KDC'],
    ],
    'The broker must have been started with --kerberos. "ottla reset" undoes all changes.',
  );
}

async function status({ http, output }: Context): Promise<void> {
  const kdc = await http('kdc', {});
  const durations = [kdc.ticketLifetimeMs, kdc.renewLifetimeMs, kdc.clockOffsetMs].map(formatDuration);
  const columns = ['REALM', 'ADDRESS', 'STATE', 'LIFETIME', 'RENEWABLE', 'CLOCK OFFSET'];
  const rows = [[kdc.realm, kdc.kdcAddress, kdc.running ? 'running' : 'stopped', ...durations]];
  await output.result(kdc, output.table({ columns, rows }, ''));
}
