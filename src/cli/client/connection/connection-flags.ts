/** Reads the flags that say which broker a client command uses, and repeats them in the commands that it suggests. */
import { Command, Option } from 'commander';
import { flagWith, type Wording } from '../../../base/suggestion.ts';
import { ConfigError } from '../../../config/config-key.ts';
import { type Endpoint, formatEndpoint } from '../../../config/listeners.ts';
import { forUser } from '../../invocation.ts';
import { addresses, given, wholeNumber } from '../flags/flag-values.ts';
import { addressOf, type ConnectionArguments, DEFAULT_ADDRESS } from './client-properties.ts';
import { addSecurityFlags, type SecurityFlags } from './security-flags.ts';

export interface ConnectionFlags extends SecurityFlags {
  bootstrap?: Endpoint[];
  bootstrapServer?: Endpoint[];
  port?: number;
  commandConfig?: string;
  registry?: string;
  json?: boolean;
}

/** The flags belong to the top-level command, so they are accepted both before and after a subcommand. */
export function addConnectionFlags(command: Command): void {
  const aliases = ['bootstrap', 'bootstrapServer'];
  command
    .option('-b, --bootstrap <host:port>', 'addresses (default $OTTLA_BOOTSTRAP or localhost:9092)', addresses)
    .addOption(new Option('--bootstrap-server <host:port>').argParser(addresses).conflicts('bootstrap').hideHelp())
    .addOption(
      new Option('--port <port>', "the broker's port on localhost")
        .argParser(wholeNumber(0, 65_535))
        .conflicts(aliases),
    );
  addSecurityFlags(command);
  command.option('--command-config <file>', 'the properties file of a Java or librdkafka client');
  if (!command.options.some((option) => option.long === '--json')) command.option('--json', 'print the result as JSON');
}

export function bootstrapOf({ bootstrap, bootstrapServer, port }: ConnectionFlags): Endpoint[] | null {
  return bootstrap ?? bootstrapServer ?? (port === undefined ? null : [{ ...DEFAULT_ADDRESS, port }]);
}

export function connectionOf(flags: ConnectionFlags): ConnectionArguments {
  const { user, saslMechanism, tls, ca } = flags;
  return {
    bootstrap: bootstrapOf(flags),
    propertiesFile: flags.commandConfig ?? null,
    security: given({ user, saslMechanism, tls, ca }),
  };
}

/** Returns the flags that repeat a command's connection. They never contain a password. */
export function connectionFlags({ bootstrap, propertiesFile, security }: ConnectionArguments): string[] {
  const { user, saslMechanism, tls, ca } = security;
  return [
    bootstrap === null ? [] : ['-b', bootstrap.map(formatEndpoint).join(',')],
    propertiesFile === null ? [] : flagWith('--command-config', propertiesFile),
    user === undefined ? [] : ['--user', 'NAME:PASSWORD'],
    saslMechanism === undefined ? [] : ['--sasl-mechanism', saslMechanism],
    tls === true ? ['--tls'] : [],
    ca === undefined ? [] : flagWith('--ca', ca),
  ].flat();
}

/** Words a usage error. The rest of the command line is wrong, so the connection flags are parsed by themselves. */
export function usageText(args: readonly string[], text: Wording): string {
  const parser = new Command().exitOverride().configureOutput({ outputError: () => undefined });
  addConnectionFlags(parser);
  try {
    parser.parseOptions([...args]);
    return forUser(text, connectionFlags(withAddressOfVariable(connectionOf(parser.opts()))));
  } catch {
    // The command must not reach the default broker instead.
    return forUser(text, ['-b', 'ADDRESS']);
  }
}

/** The shell into which a command is pasted may not have OTTLA_BOOTSTRAP. */
function withAddressOfVariable(connection: ConnectionArguments): ConnectionArguments {
  try {
    const { bootstrap, usesBootstrapVariable } = addressOf(connection, process.env);
    return usesBootstrapVariable ? { ...connection, bootstrap } : connection;
  } catch (error) {
    // The suggested command names the same file, so it reports the mistake and reaches no broker.
    if (error instanceof ConfigError) return connection;
    throw error;
  }
}
