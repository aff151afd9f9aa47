/** What the benchmark `tools` compares. */
import { join } from 'node:path';
import { javaScriptClients } from '../../test/compat/schemas/clients/programs.ts';
import { cachePath, repositoryPath } from '../../test/support/processes.ts';
import { preparePython, toolsOf } from '../../test/support/toolchain.ts';
import type { BenchSize } from '../harness/bench.ts';
import { SCHEMAS, type Schema } from './inputs.ts';

/** The commands are lines of `sh`. A writer's target is `$TO`, and a reader prints one line for each record of `$FROM`. */
export interface Job {
  readonly name: string;
  readonly ottla: string;
  readonly other: string;
  readonly partitions?: number;
  /** It is registered as the subject of each topic's values. */
  readonly schema?: Schema;
  readonly isReader?: boolean;
  /** The highest ratio to the other client, for the largest count. */
  readonly target: number;
}

export interface Comparison {
  readonly client: string;
  readonly counts: Readonly<Record<BenchSize, readonly number[]>>;
  readonly judgedBy: 'wallMs' | 'cpuMs';
  readonly jobs: readonly Job[];
  /** Installs the other client, and returns the environment variables that the lines need. */
  readonly prepare?: () => Promise<Record<string, string>>;
}

export const KEYED = 'kcat -P -t $TO -K "|" -X partitioner=murmur2_random';
const READ = 'kcat -C -t $FROM -e -q -X fetch.wait.max.ms=10';
const COPY = { ottla: 'ottla copy $FROM $TO', other: `${READ} -K "|" | ${KEYED}`, target: 1 };

const COMMAND_JOBS: readonly Job[] = [
  { name: 'produce', ottla: 'ottla produce $TO < values', other: 'kcat -P -t $TO < values', target: 1 },
  {
    name: 'produce with keys',
    ottla: 'ottla produce $TO --key-separator "|" < keyed',
    other: `${KEYED} < keyed`,
    partitions: 6,
    target: 1,
  },
  {
    name: 'produce --json',
    ottla: 'ottla produce $TO --json < records > /dev/null',
    other: `jq -r '.key + "|" + (.value | tojson)' records | ${KEYED}`,
    target: 0.5,
  },
  {
    name: 'kafka-console-producer',
    ottla: 'tool kafka-console-producer --topic $TO < values',
    other: 'kcat -P -t $TO < values',
    target: 1,
  },
  { name: 'consume', ottla: 'ottla consume $FROM --until-end', other: READ, isReader: true, target: 1 },
  {
    name: 'consume --json',
    ottla: 'ottla consume $FROM --until-end --json',
    other: `${READ} -J`,
    isReader: true,
    target: 1,
  },
  {
    name: 'consume --group',
    ottla: 'ottla consume $FROM --until-end --group $TO',
    other: READ,
    isReader: true,
    target: 1.2,
  },
  {
    name: 'kafka-console-consumer',
    ottla: 'tool kafka-console-consumer --topic $FROM --from-beginning --max-messages $COUNT',
    other: READ,
    isReader: true,
    target: 1.2,
  },
  { name: 'copy', ...COPY, partitions: 6 },
  { name: 'copy with 500 partitions', ...COPY, partitions: 500 },
];

const KAFKAJS = '"$NODE" "$PROGRAMS/kafkajs-schemas.cjs"';

const SCHEMA_JOBS: readonly Job[] = Object.entries(SCHEMAS).flatMap(([format, schema]) => [
  {
    name: `produce with ${format}`,
    ottla: 'ottla produce $TO < values',
    other: `${KAFKAJS} produce $TO < values`,
    schema,
    target: 3,
  },
  {
    name: `consume with ${format}`,
    ottla: 'ottla consume $FROM --until-end --decode',
    other: `${KAFKAJS} consume $FROM $TO`,
    schema,
    isReader: true,
    target: 3,
  },
]);

const PYTHON_JOBS: readonly Job[] = [
  {
    name: "Python's produce",
    ottla: '"$PYTHON" "$PROGRAMS/with_ottla.py" produce $TO < keyed',
    other: '"$PYTHON" "$PROGRAMS/with_confluent_kafka.py" produce $TO < keyed',
    target: 2,
  },
  {
    name: "Python's records",
    ottla: '"$PYTHON" "$PROGRAMS/with_ottla.py" records $FROM',
    other: '"$PYTHON" "$PROGRAMS/with_confluent_kafka.py" records $FROM',
    isReader: true,
    target: 4,
  },
];

const LIBRARY_COUNTS = { smoke: [10], quick: [10, 20_000], full: [10, 50_000] };

export const COMPARISONS: readonly Comparison[] = [
  {
    client: 'kcat',
    counts: { smoke: [10], quick: [10, 200_000], full: [10, 1_000_000] },
    judgedBy: 'wallMs',
    jobs: COMMAND_JOBS,
  },
  {
    client: 'kafkajs',
    counts: LIBRARY_COUNTS,
    judgedBy: 'cpuMs',
    jobs: SCHEMA_JOBS,
    prepare: async () => ({ NODE_PATH: join(await javaScriptClients(), 'node_modules') }),
  },
  {
    client: 'confluent-kafka',
    counts: LIBRARY_COUNTS,
    judgedBy: 'cpuMs',
    jobs: PYTHON_JOBS,
    prepare: async () => ({
      PYTHON: toolsOf(await preparePython()).python,
      PYTHONPATH: join(repositoryPath, 'packages', 'python', 'src'),
      // An installed package is not compiled at every start.
      PYTHONDONTWRITEBYTECODE: '',
      PYTHONPYCACHEPREFIX: join(cachePath, 'bench-pycache'),
    }),
  },
];
