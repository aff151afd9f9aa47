/** `--user`, `--sasl-mechanism`, `--tls` and `--ca` of the client commands. No message here quotes `--user`. */
import { type Command, InvalidArgumentError, Option } from 'commander';
import { type Login, PASSWORD_MECHANISMS } from '../../../config/sources/login-module-text.ts';
import { TestkitError } from '../../../toolkit/public/errors.ts';

export interface SecurityFlags {
  /** The option parser must not validate this, because its errors quote the argument. */
  user?: string;
  saslMechanism?: string;
  tls?: boolean;
  ca?: string;
}

export const PASSWORD_VARIABLE = 'OTTLA_PASSWORD';

export function addSecurityFlags(command: Command): void {
  command
    .option('--user <name[:password]>', `log in as this user (default password: $${PASSWORD_VARIABLE})`)
    .addOption(
      new Option('--sasl-mechanism <name>', 'detected by default')
        .choices(PASSWORD_MECHANISMS)
        .argParser(parseMechanism),
    )
    .option('--tls', 'connect with TLS')
    .option('--ca <file>', 'trust the CAs in this PEM file; implies --tls');
}

function parseMechanism(text: string): string {
  const mechanism = text.toUpperCase();
  if (PASSWORD_MECHANISMS.includes(mechanism)) return mechanism;
  const advice = mechanism === 'OAUTHBEARER' ? ' Configure OAUTHBEARER in --command-config.' : '';
  throw new InvalidArgumentError(`It must be one of ${PASSWORD_MECHANISMS.join(', ')}.${advice}`);
}

export function loginOfFlag(user: string, environment: NodeJS.ProcessEnv): Login {
  const [username, ...rest] = user.split(':');
  const password = rest.length === 0 ? environment[PASSWORD_VARIABLE] : rest.join(':');
  if (username && password) return { username, password };
  throw new TestkitError(
    'OTTLA_INVALID_ARGUMENT',
    `--user has no ${username ? 'password' : 'name'}. ` +
      `To log in, write --user NAME:PASSWORD, or --user NAME with the password in ${PASSWORD_VARIABLE}. ` +
      'The subject of an ACL or a quota is --principal.',
  );
}
