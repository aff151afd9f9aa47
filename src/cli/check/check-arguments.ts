/** `ottla check` on the command line. */
import { type Command, Option } from 'commander';
import { BINARY_FORMATS, type BinaryFormat } from '../../base/binary-formats.ts';
import { errorMessage } from '../../base/error-text.ts';
import { quoted } from '../../base/phrases.ts';
import type { Delivery } from '../../toolkit/check/spec.ts';
import { collectPair, oneOf, timeoutMs, wholeNumber } from '../client/flags/flag-values.ts';
import { addDeliveryOptions, type DeliveryFlags, deliveryRules } from '../client/verify.ts';
import { examplesText } from '../help-text.ts';
import { addBrokerOptions, type BrokerArguments, brokerArguments } from '../run/run-arguments.ts';
import { collectText } from '../start-values.ts';
import { type DependencyAddress, parseDependencies } from './dependency/address.ts';

interface CheckFlags extends DeliveryFlags {
  value?: string;
  key?: string;
  header?: [string, string][];
  input?: string;
  idsCommand?: string;
  keyFormat?: BinaryFormat;
  feedCommand?: string;
  savedCommand?: string;
  dependency?: string[];
  deadLetterTopic?: string[];
  excludeTopic?: string[];
  poison?: string;
  tombstone?: boolean;
  strict?: boolean;
  failOnWarning?: boolean;
  instances: number;
  timeout: number;
  json?: boolean;
}

export interface CheckArguments extends BrokerArguments {
  readonly kind: 'check';
  /** The service's program and its arguments. */
  readonly words: readonly string[];
  readonly delivery: Delivery;
  readonly deadLetterTopics: readonly string[];
  readonly excludedTopics: readonly string[];
  readonly dependencies: readonly DependencyAddress[];
  readonly flags: CheckFlags;
}

const INSTANCES_MAX = 8;
const TIMEOUT_MS = 60_000;

export function defineCheck(
  check: Command,
  { start, args }: { start: Command; args: readonly string[] },
  select: (command: CheckArguments) => void,
): void {
  check
    .usage('<from-topic,…> [to-topics...] [options] -- <command...>')
    .argument(
      '[topics...]',
      "the service's input topics, separated by commas, and then its output topics; with --feed-command, only outputs",
    )
    .option('--value <template>', 'the value of each input; {id} is a unique number (default: {"id":"{id}"})')
    .option('--key <template>', 'the key of each input (default: {id})')
    .option('--key-format <format>', `write and read each key as ${BINARY_FORMATS.join(', ')}`, oneOf(BINARY_FORMATS))
    .option('--header <name=template>', 'add a header to each input; repeatable', collectPair)
    .addOption(new Option('--input <file>', 'sample records, as for "ottla produce --json"').conflicts('value'))
    .option('--poison <value>', 'also put one record with this bad value between good ones')
    .option('--tombstone', 'also put one record with a null value between good ones')
    .addOption(
      new Option(
        '--feed-command <command>',
        'a shell command that gives the service the input {id}; every topic is then an output',
      ).conflicts(['value', 'key', 'header', 'input', 'poison', 'tombstone', 'filter']),
    )
    .option('--dead-letter-topic <topic>', 'an output for dead letters, whatever its name; repeatable', collectText)
    .option('--exclude-topic <topic>', 'do not compare this topic, although inputs reach it; repeatable', collectText)
    .option('--ids-command <command>', 'a shell command that prints the IDs that arrived outside Kafka')
    .option('--saved-command <command>', 'a shell command that prints the saved IDs, each of which must reach a topic')
    .option(
      '--dependency <name=address>',
      'set this variable, or HOST,PORT variables, to a proxy for the address, and fail its writes; repeatable',
      collectText,
    );

  addDeliveryOptions(check)
    .option('--instances <count>', 'run this many copies of the service', wholeNumber(1, INSTANCES_MAX), 1)
    .addOption(
      new Option('--timeout <seconds>', 'give up after this long without progress')
        .argParser(timeoutMs)
        .default(TIMEOUT_MS, '60'),
    )
    .option('--strict', 'be INCONCLUSIVE if something was left untested (default)')
    .option('--no-strict', 'PASS despite the gaps that the result lists')
    .option('--fail-on-warning', 'FAIL if the service stalls or does not stop cleanly')
    .option('--json', 'print the result as JSON');

  addBrokerOptions(check, start);
  check.options.find(({ long }) => long === '--chaos')?.hideHelp();

  const examples = examplesText([
    [`ottla check orders paid --value '{"id":"{id}"}' --id value.id -- npm start`, ''],
    ['ottla check orders paid --input orders.jsonl --instances 2 --brokers 3 -- java -jar app.jar', ''],
    [
      `ottla check orders --dependency PGHOST,PGPORT=localhost:5432 --ids-command 'psql -Atc "select id from paid"' -- npm start`,
      '',
    ],
    [`ottla check orders --feed-command 'curl -fsS localhost:3000/orders -d id={id}' -- npm start`, ''],
  ]);
  check.addHelpText('after', `\n${examples}\n\nExit codes: 0 PASS, 7 FAIL, 8 INCONCLUSIVE, 2 invalid usage or input.`);

  check.action((operands: string[], flags: CheckFlags) => {
    const words = args.includes('--') ? args.slice(args.indexOf('--') + 1) : [];
    const [inputs, ...outputs] = operands.slice(0, operands.length - words.length);
    if (!words[0] || inputs === undefined) {
      check.error(
        "error: name the topics, then -- (in PowerShell, '--'), then the service, as in: ottla check orders paid -- npm start",
      );
    }

    const isFed = flags.feedCommand !== undefined;
    const from = isFed ? [] : [...new Set(inputs.split(','))];
    const to = [...new Set([...(isFed ? [inputs] : []), ...outputs].flatMap((each) => each.split(',')))];
    const [deadLetterTopics, excludedTopics] = [flags.deadLetterTopic, flags.excludeTopic].map((names = []) =>
      names.flatMap((each) => each.split(',')),
    ) as [string[], string[]];

    if (flags.feedCommand?.includes('{id}') === false)
      check.error('error: --feed-command must contain {id}, which becomes the unique number of each input.');
    if (to.length === 0 && (flags.outputId ?? flags.outputIdHeader ?? flags.savedCommand) !== undefined)
      check.error('error: --output-id, --output-id-header and --saved-command need an output topic. Name one.');
    if (to.length === 0 && flags.idsCommand === undefined) {
      check.error('error: give either the output topics, as in "ottla check orders paid", or --ids-command.');
    }
    const outputTopics = [...new Set([...to, ...deadLetterTopics])];
    const compared = excludedTopics.find((topic) => [...from, ...outputTopics].includes(topic));
    if (compared !== undefined) check.error(`error: topic ${quoted(compared)} cannot be both named and excluded.`);
    const both = from.find((topic) => outputTopics.includes(topic));
    if (both !== undefined) check.error(`error: topic ${quoted(both)} cannot be both an input and an output.`);
    if ('chaos' in flags) check.error('error: leave out --chaos, because the check injects its own faults.');

    const { id, ...rules } = deliveryRules(flags);
    // With a feed command, the outputs are the only records.
    const delivery = { from, to: outputTopics, ...(id && (isFed ? { outputId: id } : { id })), ...rules };
    const dependencies = dependenciesOf(check, flags);
    select({
      kind: 'check',
      words,
      delivery,
      deadLetterTopics,
      excludedTopics,
      dependencies,
      flags,
      ...brokerArguments(check, start),
    });
  });
}

/** An error from a flag's own parser would quote the password. */
function dependenciesOf(check: Command, { dependency = [] }: CheckFlags): DependencyAddress[] {
  try {
    return parseDependencies(dependency, process.env);
  } catch (error) {
    check.error(`error: ${errorMessage(error)}`);
  }
}
