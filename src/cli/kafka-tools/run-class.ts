/** `kafka-run-class`, which runs the command whose script starts the given Java class. */
import { once } from 'node:events';
import { convertProcessSignalToExitCode } from 'node:util';
import { startNodeChild } from '../../io/node-child.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { MISSING_SCRIPTS, refuseScript } from './missing-scripts.ts';
import { kafkaServerStart } from './server-start.ts';
import type { Tool } from './tool.ts';
import { ToolError } from './tool-error.ts';
import { ENDS_AT_WORD, ToolOptions } from './tool-options.ts';

/** Most classes have moved from `kafka.admin` or `kafka.tools` to one of the other packages. */
const TOOL_CLASS =
  /^(?:kafka\.(?:admin|tools)|org\.apache\.kafka\.(?:shell|tools(?:\.consumer(?:\.group)?|\.reassign)?))\.(\w+)$/;

const SCRIPTS = new Map(
  Object.entries({
    AclCommand: 'kafka-acls',
    BrokerApiVersionsCommand: 'kafka-broker-api-versions',
    ClusterTool: 'kafka-cluster',
    ConfigCommand: 'kafka-configs',
    ConsoleConsumer: 'kafka-console-consumer',
    ConsoleProducer: 'kafka-console-producer',
    ConsumerGroupCommand: 'kafka-consumer-groups',
    ConsumerOffsetChecker: 'kafka-consumer-offset-checker',
    ConsumerPerformance: 'kafka-consumer-perf-test',
    DeleteRecordsCommand: 'kafka-delete-records',
    DumpLogSegments: 'kafka-dump-log',
    GetOffsetShell: 'kafka-get-offsets',
    JmxTool: 'kafka-jmx',
    LeaderElectionCommand: 'kafka-leader-election',
    MetadataQuorumCommand: 'kafka-metadata-quorum',
    MirrorMaker: 'kafka-mirror-maker',
    PreferredReplicaLeaderElectionCommand: 'kafka-preferred-replica-election',
    ProducerPerformance: 'kafka-producer-perf-test',
    ReassignPartitionsCommand: 'kafka-reassign-partitions',
    StorageTool: 'kafka-storage',
    TopicCommand: 'kafka-topics',
  }),
);

export const kafkaRunClass: Tool = {
  summary: "Runs the command that corresponds to the main class of one of Kafka's tools, or to kafka.Kafka.",
  words: '<class> [arguments]',
  options: {
    [ENDS_AT_WORD]: true,
    daemon: { help: 'run kafka.Kafka in the background' },
    name: { value: 'name', help: "names the JVM's log files; has no effect" },
    loggc: { help: "logs the JVM's garbage collections; has no effect" },
  },
  async run(context) {
    const { options, output } = context;
    const [className, ...args] = options.words;
    if (className === undefined) throw new ToolError('Give a class, such as kafka.tools.GetOffsetShell.');
    for (const name of ['name', 'loggc']) if (options.has(name)) output.warn(`-${name} has no effect without a JVM.`);
    if (className === 'kafka.Kafka') {
      // The broker runs in this process, so that every signal reaches it.
      const startArgs = [...(options.has('daemon') ? ['-daemon'] : []), ...args];
      return kafkaServerStart.run({ ...context, options: new ToolOptions(kafkaServerStart.options, startArgs) });
    }
    const script = SCRIPTS.get(TOOL_CLASS.exec(className)?.[1] ?? '');
    if (script === undefined) {
      const advice = 'Run it with the script of the distribution or image that has this class.';
      throw new ToolError(`Ottla does not implement ${className}, and has no JVM. ${advice}`);
    }
    if (script in MISSING_SCRIPTS) refuseScript(script);
    if (options.has('daemon'))
      throw new ToolError(
        'Ottla does not implement -daemon for any class but kafka.Kafka. Remove it, and end the line with &.',
      );
    return runCommand([script, ...args]);
  },
};

/** Returns the exit code that a shell would report. */
async function runCommand(args: readonly string[]): Promise<number> {
  const child = startNodeChild(process.argv[1]!, args, { stdio: 'inherit' });
  for (const signal of STOP_SIGNALS) process.on(signal, () => child.kill(signal));
  const [code, signal] = (await once(child, 'exit')) as [number | null, NodeJS.Signals];
  return code ?? convertProcessSignalToExitCode(signal);
}
