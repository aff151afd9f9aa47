// Passes good and bad values of every broker and topic setting to Kafka's configuration classes and to Ottla's. Both must accept a value,
// or both must reject it with the same names and numbers in the message. No broker is started.

import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { loadNodeConfig } from '../../../src/config/node-config.ts';
import type { ConfigProblems } from '../../../src/config/sources/given-settings.ts';
import { statesSameFacts } from '../../support/error-messages.ts';
import { readFacts } from '../../support/golden.ts';
import { repositoryPath, run } from '../../support/processes.ts';
import { javaArguments, prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';

interface Fact {
  readonly name: string;
  readonly type: string;
  readonly default?: string | null;
}

interface Verdict {
  readonly accepted: boolean;
  readonly message?: string;
}

const facts = readFacts<{ broker: Fact[]; topic: Fact[] }>('configs.json');
const toolchain = await prepareJava();

const base: Readonly<Record<string, string>> = {
  'process.roles': 'broker,controller',
  'node.id': '1',
  'controller.listener.names': 'CONTROLLER',
  listeners: 'PLAINTEXT://127.0.0.1:9092,CONTROLLER://127.0.0.1:9093',
  'controller.quorum.bootstrap.servers': '127.0.0.1:9093',
  'log.dirs': '/tmp/ottla-no-such-folder',
};

const numbers = [
  '-2',
  '-1',
  '0',
  '1',
  '10',
  '+5',
  '1.5',
  '1e3',
  '0x10',
  '2147483647',
  '2147483648',
  '9223372036854775808',
  '5 6',
  '1_000',
];
const probes: Readonly<Record<string, readonly string[]>> = {
  INT: numbers,
  SHORT: [...numbers, '32768'],
  LONG: numbers,
  DOUBLE: ['-1', '0', '0.5', '1', '2', '1e3', 'NaN', '0,5'],
  BOOLEAN: ['true', 'TRUE', 'False', 'yes', '1', ''],
  LIST: ['a', 'a,b', 'a,,b', ' a , b ', 'a,a', ''],
  STRING: ['a', ''],
  PASSWORD: ['a', ''],
  CLASS: ['no.such.Class'],
};

/** Combinations of bound and advertised listeners, as container images set them. */
const addresses: readonly Readonly<Record<string, string>>[] = [
  { listeners: 'PLAINTEXT://:9092,CONTROLLER://0.0.0.0:9093' },
  { listeners: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://:9093' },
  {
    listeners: 'PLAINTEXT://0.0.0.0:9092,CONTROLLER://0.0.0.0:9093',
    'advertised.listeners': 'PLAINTEXT://localhost:9092',
  },
  { 'advertised.listeners': 'PLAINTEXT://localhost:9092,CONTROLLER://0.0.0.0:9093' },
  { 'advertised.listeners': 'localhost:9092' },
  { 'process.roles': 'controller', listeners: 'CONTROLLER://0.0.0.0:9093' },
];

const cases = [
  ...facts.broker.flatMap((fact) => probesOf(fact).map((value) => ({ [fact.name]: value }))),
  ...addresses,
];

function probesOf({ type, default: text }: Fact): string[] {
  return [
    ...new Set([...(text === null || text === undefined ? [] : [text]), 'nonsense', ' 7 ', ...(probes[type] ?? [])]),
  ];
}

function ottlaVerdict(settings: Readonly<Record<string, string>>): Verdict {
  try {
    loadNodeConfig({
      file: Object.entries(settings)
        .map(([name, value]) => `${name}=${value.replace(/^ /, '\\ ')}\n`)
        .join(''),
    });
    return { accepted: true };
  } catch (error) {
    // Apache Kafka reports only the first problem.
    return { accepted: false, message: (error as ConfigProblems).reasons[0]! };
  }
}

/** Intentional differences. The reasons are in docs/reference/deviations.md, under Settings and under Clearer errors. */
const meant: readonly {
  readonly setting: RegExp;
  readonly apache: RegExp;
  readonly ottla: RegExp;
  readonly documented: string;
}[] = [
  {
    setting: /\.class|assignors=/,
    apache: /^(accepts it|says "Invalid value .* Class .* could not be found\."|says "Class .* cannot be found")$/,
    ottla: /Ottla runs no Java classes/,
    documented: 'classes that Kafka does not ship',
  },
  {
    setting: /^authorizer\.class\.name=/,
    apache: /^accepts/,
    ottla: /cannot enforce access rules/,
    documented: '`authorizer.class.name`',
  },
  {
    setting: /^config\.providers=/,
    apache: /^accepts/,
    ottla: /which has no class/,
    documented: 'an alias in `config.providers` without a class',
  },
  {
    setting: /^log\.cleaner\.threads=0$/,
    apache: /by zero/,
    ottla: /at least 1/,
    documented: '`log.cleaner.threads=0`',
  },
  {
    setting: /^node\.id=/,
    apache: /for configuration broker\.id/,
    ottla: /node\.id cannot be/,
    documented: 'a bad `node.id`',
  },
  {
    setting: /^(broker\.id=-2|log\.retention\.(hours|minutes)=0)$/,
    apache: /must be set to the same value|log\.retention\.ms must be/,
    ottla: /broker\.id cannot be|log\.retention\.(hours|minutes) is too low/,
    documented: 'a `broker.id`, `log.retention.hours` or `log.retention.minutes` that is too low',
  },
  {
    setting: /^(listener\.security\.protocol\.map|max\.connections\.per\.ip\.overrides)=/,
    apache: /Range \[0, -1\)/,
    ottla: /not of the form (NAME:PROTOCOL|host:count)/,
    documented: 'an entry without a colon in `listener.security.protocol.map`',
  },
  {
    setting: /^advertised\.listeners=localhost:/,
    apache: /Unable to parse/,
    ottla: /PLAINTEXT:\/\/ is missing/,
    documented: 'a listener without `PLAINTEXT://`',
  },
];

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Settings, compared with Kafka', toolchain), () => {
  test('are accepted and rejected in the same cases', async () => {
    const java = toolsOf(toolchain);
    const asked = cases.map((settings) => ({ table: 'broker', settings: { ...base, ...settings } }));
    const { stdout, stderr } = await run(
      'java',
      javaArguments(java, '256m', 'ConfigValues', [], `${java.programClassPath}:`),
      {
        input: asked.map((each) => `${JSON.stringify(each)}\n`).join(''),
      },
    );
    const answers = stdout
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line) as Verdict);
    expect(answers.length, stderr).toBe(cases.length);
    const unlisted: string[] = [];
    const met = new Set<(typeof meant)[number]>();
    let equal = 0;
    for (const [index, settings] of cases.entries()) {
      const set = Object.entries(settings)
        .map(([name, value]) => `${name}=${value}`)
        .join(' ');
      const apache = textOf(answers[index]!);
      const verdict = ottlaVerdict(asked[index]!.settings);
      const ottla = textOf(verdict);
      const listed = meant.find((each) => each.setting.test(set) && each.apache.test(apache) && each.ottla.test(ottla));
      if (apache !== ottla && listed !== undefined) met.add(listed);
      else if (agree(answers[index]!, verdict)) equal++;
      else unlisted.push(`${set}: Apache Kafka ${apache}, Ottla ${ottla}`);
    }
    console.log(
      `${cases.length} values of settings: ${equal} judged equally, ${met.size} differences listed, ${unlisted.length} not`,
    );
    expect(unlisted).toEqual([]);
    expect(meant.filter((each) => !met.has(each))).toEqual([]);
  });

  test('each difference is documented', () => {
    const page = readFileSync(join(repositoryPath, 'docs', 'reference/deviations.md'), 'utf8');
    expect(meant.map(({ documented }) => documented).filter((text) => !page.includes(text))).toEqual([]);
  });
});

function agree(apache: Verdict, ottla: Verdict): boolean {
  return apache.accepted === ottla.accepted && statesSameFacts(apache.message ?? '', ottla.message ?? '');
}

function textOf({ accepted, message }: Verdict): string {
  return accepted ? 'accepts it' : `says "${message?.replace(/^requirement failed: /, '')}"`;
}
