/** `ottla logins` */
import { type Command, Option } from 'commander';
import { parseLifetime } from '../../toolkit/control-api/kdc/kdc-durations.ts';
import { earlierSessionsNote, loginFacts } from '../../toolkit/control-api/logins/status-text.ts';
import { addExamples, defaultSubcommand, type Select } from './client-command.ts';
import type { Context } from './context.ts';
import { flagValue, given, wholeNumber } from './flags/flag-values.ts';

interface SetFlags {
  readonly sessionLifetime?: number;
  readonly tokenLifetime?: number;
  readonly refuseRenewals?: number;
  readonly tokenEndpoint?: 'running' | 'stopped';
}

export function defineLogins(logins: Command, select: Select): void {
  defaultSubcommand(logins, 'status')
    .description('show the lifetimes, and count the renewals (the default)')
    .action(() => select(status));
  logins
    .command('set')
    .description('change the terms of new logins')
    .option('--session-lifetime <duration>', 'the longest session, such as 5s; 0 undoes it', flagValue(parseLifetime))
    .option('--token-lifetime <duration>', 'the lifetime of OIDC and IAM tokens', flagValue(parseLifetime))
    .option('--refuse-renewals <count>', 'refuse this many re-authentications', wholeNumber(0))
    .addOption(new Option('--token-endpoint <state>', 'needs --oidc').choices(['running', 'stopped']))
    .action(({ sessionLifetime, tokenLifetime, refuseRenewals, tokenEndpoint }: SetFlags) => {
      const change = given({
        sessionLifetimeMs: sessionLifetime,
        tokenLifetimeMs: tokenLifetime,
        refuseRenewals,
        tokenEndpoint,
      });
      if (Object.keys(change).length === 0)
        logins.error('error: set needs --session-lifetime, --token-lifetime, --refuse-renewals or --token-endpoint.');
      select(async ({ http, output }) => {
        const changed = await http('changeLogins', change);
        await output.done(changed, `Changed the logins.${earlierSessionsNote(changed)}`);
      });
    });
  addExamples(
    logins,
    [
      ['ottla logins set --session-lifetime 5s', 'clients must renew'],
      ['ottla logins set --refuse-renewals 1', 'the next renewal fails'],
      ['ottla logins set --token-endpoint stopped', 'an outage'],
    ],
    'The broker must have a SASL listener. "ottla reset" undoes all changes.',
  );
}

async function status({ http, output }: Context): Promise<void> {
  const logins = await http('logins', {});
  await output.result(logins, output.table({ columns: ['NAME', 'VALUE'], rows: loginFacts(logins) }, ''));
}
