// Runs Apache Kafka's test classes in a JVM. The other side is java/RunClasses.java.

import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  type RunningProcess,
  repositoryPath,
  runOrThrow,
  startProcess,
  temporaryFolder,
} from '../support/processes.ts';
import type { KafkaTestsToolchain } from '../support/toolchain.ts';
import type { MethodResult } from './results.ts';

export const builtOttla = join(repositoryPath, 'dist', 'bundle', 'main.cjs');

/** This limit only ends a JVM that hangs. Each test has its own timeout. */
const SILENCE_MAX_MS = 30 * 60_000;

/**
 * Some tests dial fixed ports or made-up hosts, so each JVM gets a network namespace that has only loopback. The process namespace ends
 * every broker when the JVM ends.
 */
const IN_NAMESPACES = [
  ...['--map-root-user', '--net', '--pid', '--fork', '--kill-child', '--mount-proc'],
  ...['sh', '-c', 'ip link set lo up && "$@"', 'sh'],
];

/** These JVMs mostly wait, so they are tuned for little CPU time. */
const JVM_OPTIONS = [
  '-Xmx3g',
  '-XX:TieredStopAtLevel=1',
  '-XX:+UseSerialGC',
  '-XX:-UsePerfData',
  '-XX:+UnlockDiagnosticVMOptions',
  '-XX:-BytecodeVerificationRemote',
];

/** The tests' KDC reloads the JVM's Kerberos configuration through an internal class. */
const KERBEROS_ACCESS = '--add-opens=java.security.jgss/sun.security.krb5=ALL-UNNAMED';

/**
 * Without this option, Mockito attaches its agent through /tmp/.java_pid<PID>. All of these JVMs have the same PID in their namespaces, so that
 * socket may belong to another one.
 */
function mockitoAgent(classPath: string): string {
  return `-javaagent:${classPath.split(':').find((jar) => basename(jar).startsWith('mockito-core-'))}`;
}

export interface JvmOptions {
  /** The path of Ottla's `main.cjs`, or null to run the tests on Apache Kafka. */
  readonly ottla: string | null;
  /** Whether a test continues after any failed comparison, and not only after those that java/DeferredFailures.java recognizes. */
  readonly keepGoing?: boolean;
}

export interface ClassRequest {
  readonly className: string;
  /** A Java regular expression for the methods to run. */
  readonly methods: string;
  readonly skippedMethods: readonly string[];
  /** The folder for `junit.log`, and for the settings and the log of each node. */
  readonly logs: string;
}

type Message = MethodResult | { readonly isReusable: boolean };

/** Runs one class at a time. Starting a JVM costs as much as several tests, so it is replaced only if a class leaves threads running. */
export class TestJvm {
  readonly #tools: KafkaTestsToolchain;
  readonly #options: JvmOptions;
  #jvm: RunningProcess | null = null;
  #onMessage: (message: Message) => void = () => undefined;

  constructor(tools: KafkaTestsToolchain, options: JvmOptions) {
    this.#tools = tools;
    this.#options = options;
  }

  /** Throws if the JVM does not run the class to its end. */
  async run(request: ClassRequest, onResult: (result: MethodResult) => void): Promise<void> {
    mkdirSync(request.logs, { recursive: true });
    this.#jvm ??= this.#start();
    const jvm = this.#jvm;
    const watchdog = setTimeout(() => void jvm.stop('SIGKILL'), SILENCE_MAX_MS);
    const ended = new Promise<{ isReusable: boolean }>((resolve) => {
      this.#onMessage = (message) => {
        watchdog.refresh();
        if ('isReusable' in message) resolve(message);
        else onResult(this.#options.ottla === null ? onApacheKafka(message) : message);
      };
    });
    jvm.child.stdin?.write(`${JSON.stringify(request)}\n`);
    const end = await Promise.race([ended, jvm.exited.then(() => null)]);
    clearTimeout(watchdog);
    if (end?.isReusable !== true) await this.close();
    if (end === null) {
      throw new Error(`The JVM ended during ${request.className}. See ${request.logs}.\n${jvm.output().slice(-1000)}`);
    }
  }

  async close(): Promise<void> {
    await this.#jvm?.stop('SIGKILL');
    this.#jvm = null;
  }

  #start(): RunningProcess {
    const { ottla, keepGoing = false } = this.#options;
    const { classPath, patchedClassPath } = this.#tools;
    const scratch = temporaryFolder('kafka-tests');
    const properties = Object.entries({
      'ottla.node': process.execPath,
      'ottla.main': ottla ?? '',
      'ottla.keepGoing': keepGoing,
      'java.io.tmpdir': scratch.path,
      'log4j2.configurationFile': join(repositoryPath, 'test', 'kafka', 'log4j2.properties'),
    });
    const java = [
      ...['java', ...JVM_OPTIONS, KERBEROS_ACCESS, mockitoAgent(classPath)],
      ...properties.map(([name, value]) => `-D${name}=${value}`),
      ...['-cp', ottla === null ? classPath : `${patchedClassPath}:${classPath}`, 'RunClasses'],
    ];
    const jvm = startProcess('unshare', [...IN_NAMESPACES, ...java], {
      cwd: scratch.path,
      // Every node would parse these certificates at its start, and nothing here can reach a server that needs them.
      env: { ...process.env, NODE_EXTRA_CA_CERTS: undefined },
      stdin: true,
      onStdoutLine: (line) => {
        if (line.startsWith('{"')) this.#onMessage(JSON.parse(line));
      },
    });
    void jvm.exited.then(scratch.remove);
    return jvm;
  }
}

/** The JVM counts only Ottla's nodes, so on Apache Kafka it reports every pass as `no-broker`. */
function onApacheKafka(result: MethodResult): MethodResult {
  const cases = result.cases.map((one) => (one.status === 'no-broker' ? { ...one, status: 'passed' as const } : one));
  return { ...result, cases };
}

/** Returns every class in the published test jars that starts a broker. */
export async function listCandidates(tools: KafkaTestsToolchain): Promise<string[]> {
  const output = await runOrThrow('java', [...JVM_OPTIONS, '-cp', tools.classPath, 'ListCandidates']);
  return output.trim().split('\n');
}
