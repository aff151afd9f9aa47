/** `ottla check` on the command line. */
import { type Command, Option } from 'commander';
import { quoted } from '../../base/phrases.ts';
import type { DeliveryCheck } from '../../toolkit/public/delivery.ts';
import { collectPair, timeoutMs, wholeNumber } from '../client/flag-values.ts';
import { addDeliveryOptions, type DeliveryFlags, deliveryRules } from '../client/verify.ts';
import { examplesText } from '../help-text.ts';
import { addBrokerOptions, type BrokerArguments, brokerArguments } from '../run/run-arguments.ts';

interface CheckFlags extends DeliveryFlags {
  value?: string;
  key?: string;
  header?: [string, string][];
  input?: string;
  idsCommand?: string;
  instances: number;
  timeout: number;
  json?: boolean;
}

export interface CheckArguments extends BrokerArguments {
  readonly kind: 'check';
  /** The service's program and its arguments. */
  readonly words: readonly string[];
  readonly delivery: Omit<DeliveryCheck, 'from' | 'to'> & Record<'from' | 'to', readonly string[]>;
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
    .argument('[topics...]', "the service's input topics, separated by commas, and then its output topics")
    .option('--value <template>', 'the value of each input; {id} is a unique number (default: {"id":"{id}"})')
    .option('--key <template>', 'the key of each input (default: {id})')
    .option('--header <name=template>', 'add a header to each input; repeatable', collectPair)
    .addOption(new Option('--input <file>', 'sample records, as for "ottla produce --json"').conflicts('value'))
    .addOption(
      new Option('--ids-command <command>', 'a shell command that prints the IDs that arrived outside Kafka').conflicts(
        ['outputId', 'outputIdHeader'],
      ),
    );
  addDeliveryOptions(check)
    .option('--instances <count>', 'run this many copies of the service', wholeNumber(1, INSTANCES_MAX), 1)
    .addOption(
      new Option('--timeout <seconds>', 'give up after this long without progress')
        .argParser(timeoutMs)
        .default(TIMEOUT_MS, '60'),
    )
    .option('--json', 'print the result as JSON');
  addBrokerOptions(check, start);
  check.options.find(({ long }) => long === '--chaos')?.hideHelp();
  const examples = examplesText([
    [`ottla check orders paid --value '{"id":"{id}"}' --id value.id -- npm start`, ''],
    ['ottla check orders paid --input orders.jsonl --instances 2 --brokers 3 -- java -jar app.jar', ''],
    [`ottla check orders --ids-command 'psql -Atc "select id from paid"' -- python app.py`, ''],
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
    const from = [...new Set(inputs.split(','))];
    const to = [...new Set(outputs.flatMap((each) => each.split(',')))];
    if ((to.length === 0) === (flags.idsCommand === undefined)) {
      check.error('error: give either the output topics, as in "ottla check orders paid", or --ids-command.');
    }
    const both = from.find((topic) => to.includes(topic));
    if (both !== undefined) check.error(`error: topic ${quoted(both)} cannot be both an input and an output.`);
    if ('chaos' in flags) check.error('error: leave out --chaos, because the check injects its own faults.');
    const delivery = { from, to, ...deliveryRules(flags) };
    select({ kind: 'check', words, delivery, flags, ...brokerArguments(check, start) });
  });
}
