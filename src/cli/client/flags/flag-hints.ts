/** Translates the flags of Kafka's scripts, kcat and rpk, which users type from habit, into those of the client commands. */
import type { Command, Option } from 'commander';
import type { Wording } from '../../../base/suggestion.ts';
import { type ClientCommandName, spelled } from '../command-names.ts';

/** The first row that matches applies. `*` stands for every command. */
export const FOREIGN_CLIENT_FLAGS: readonly (readonly [commands: string, flags: string, meant: Wording])[] = [
  ['topics', '--topic -t', spelled('topics describe TOPIC')],
  ['topics', '--replication-factor -r', '--replicas'],
  ['topics', '--topic-config -c', '--config NAME=VALUE'],
  ['topics', '--config --set', spelled('configs set NAME=VALUE --topic TOPIC')],
  ['topics', '-p', '--partitions'],
  ['topics', '--num -n', '--count'],
  ['topics', '--offset -o', '--to OFFSET'],
  ['produce', '--topic -t', spelled('produce TOPIC')],
  ['produce', '--compression-codec', '--compression'],
  ['produce', '--property --reader-property', '--key-separator, or --header'],
  ['produce', '-Z', '--tombstone'],
  ['consume', '--topic -t', spelled('consume TOPIC')],
  ['consume', '--group-id --consumer-group -G', '--group'],
  ['consume', '--property --formatter-property --formatter', '--print, or --format'],
  ['consume', '-o', '--from-beginning, --offset, --last or --since'],
  ['consume', '--isolation-level --read-committed', '--isolation'],
  ['consume', '--use-schema-registry', '--decode'],
  ['consume', '--grep --search --where', '--filter'],
  ['consume copy', '--max-messages --num -c', '--max'],
  ['consume wait fault', '--timeout-ms', '--timeout 500ms'],
  ['produce consume', '-K', '--key-separator'],
  ['produce consume', '-D', '--delimiter'],
  ['groups', '--group', spelled('groups describe GROUP')],
  ['groups', '--to-earliest', '--to earliest'],
  ['groups', '--to-latest', '--to latest'],
  ['groups', '--to-offset', '--to OFFSET'],
  ['groups', '--to-datetime --by-duration', '--to-time'],
  ['groups', '--shift-by', '--shift'],
  ['groups', '--execute', 'the same without it, because only --dry-run prevents the change'],
  ['configs', '--entity-type --entity-name', '--topic TOPIC, --group GROUP or --broker ID'],
  ['configs', '--entity-default --broker-defaults', '--broker all'],
  ['acls', '--allow-principal', '--principal'],
  ['acls', '--deny-principal', '--deny --principal'],
  ['acls', '--allow-host --deny-host', '--host'],
  ['acls', '--resource-pattern-type', '--prefixed'],
  ['users', '--password -p', '--new-password, or --user NAME:PASSWORD to log in'],
  ['quotas', '--entity-type --entity-name --name --client', '--principal NAME, --client-id ID or --ip ADDRESS'],
  ['fault', '--delay-ms', '--delay 300ms'],
  ['topics acls users transactions', '--force --no-confirm', '--yes'],
  ['*', '--broker-list --brokers --bootstrap-servers --host', '--bootstrap host:port'],
  ['*', '--producer.config --consumer.config --config -F', '--command-config FILE'],
  ['*', '-X --command-property', '--user, --tls, --ca FILE or --command-config FILE'],
  ['*', '--ssl --tls-enabled', '--tls'],
  ['*', '--cacert --ca-file --tls-truststore --insecure', '--ca FILE'],
  ['*', '-u --username --password --sasl', '--user NAME:PASSWORD'],
  ['*', '--mechanism', '--sasl-mechanism'],
  ['*', '-J --format --output', '--json'],
];

/** A row applies only if the subcommand that `program` is parsing has the row's flags. */
export function clientFlagAdvice(program: Command, command: ClientCommandName, typed = ''): Wording | undefined {
  const flag = typed.startsWith('-X') ? '-X' : typed;
  const accepted = acceptedOptions(program).map(({ long }) => long);
  const isAccepted = (meant: Wording): boolean =>
    typeof meant !== 'string' || (meant.match(/--[\w-]+/g) ?? []).every((each) => accepted.includes(each));
  return FOREIGN_CLIENT_FLAGS.find(
    ([commands, flags, meant]) =>
      (commands === '*' || commands.split(' ').includes(command)) &&
      flags.split(' ').includes(flag) &&
      isAccepted(meant),
  )?.[2];
}

/** Only the commands that the parser has entered have arguments. */
export function acceptedOptions(parent: Command): Option[] {
  const entered = parent.commands.find(({ args }) => args.length > 0);
  return entered === undefined ? [] : [...entered.options, ...acceptedOptions(entered)];
}
