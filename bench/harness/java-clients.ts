/**
 * Kafka's own tools, and our programs with its client (test/compat/java/programs), by their main classes. A new virtual machine spends
 * most of a run of seconds on compiling the client, whatever the server; see README.md.
 */
import { ToolHost, toolClasses } from '../../test/compat/java/tool-host.ts';
import { runOrThrow, startProcess } from '../../test/support/processes.ts';
import { type JavaToolchain, prepareJava, programArguments, toolsOf } from '../../test/support/toolchain.ts';
import { noteRaw } from './raw.ts';

/** Runs a main class to its end, which comes `expectedMs` later at the earliest; gives what it printed. Rejects where it fails. */
export type RunClient = (mainClass: string, args: readonly string[], expectedMs?: number) => Promise<string>;

const CLIENT_TIMEOUT_MS = 600_000;
const clientJvmOptions = ['-Xmx512m', '-Xms512m', '-server', '-XX:+UseG1GC'];

let java: Promise<JavaToolchain> | undefined;
/** By main class. */
const hosts = new Map<string, ToolHost>();
let areAllCold = false;

export function toolchain(): Promise<JavaToolchain> {
  java ??= prepareJava().then(toolsOf);
  return java;
}

export function areClientsCold(): boolean {
  return areAllCold;
}

/** From now on `runWarm` is `runCold`. */
export function keepClientsCold(): void {
  areAllCold = true;
}

/** In a new virtual machine, as Kafka's scripts do. */
export const runCold: RunClient = async (mainClass, args, expectedMs = 0) => {
  const options = programArguments(await toolchain(), clientJvmOptions, mainClass, args);
  const printed = await runOrThrow('java', options, { timeoutMs: expectedMs + CLIENT_TIMEOUT_MS });
  noteRaw(`$ ${[mainClass, ...args].join(' ')}`, ...printed.trimEnd().split('\n'));
  return printed;
};

/** In the virtual machine that this class has for all its runs, against all servers. The first runs make it warm: they are no measure. */
export const runWarm: RunClient = async (mainClass, args, expectedMs = 0) => {
  if (areAllCold) return runCold(mainClass, args, expectedMs);
  const printed = await runHosted(mainClass, args, expectedMs, [...clientJvmOptions, '-Dottla.keep.classes=true']);
  noteRaw(`(warm) $ ${[mainClass, ...args].join(' ')}`, ...printed.trimEnd().split('\n'));
  return printed;
};

/** kafka-storage, for which a new virtual machine would take half as long as the server's start. */
export function runStorageTool(args: readonly string[]): Promise<string> {
  return runHosted(toolClasses['kafka-storage'], args, 0);
}

async function runHosted(mainClass: string, args: readonly string[], expectedMs: number, jvmOptions?: string[]) {
  const tools = await toolchain();
  const host = hosts.get(mainClass) ?? new ToolHost(tools, jvmOptions);
  hosts.set(mainClass, host);
  const timeoutMs = expectedMs + CLIENT_TIMEOUT_MS;
  const { exitCode, timedOut, stdout, stderr } = await host.runMain(mainClass, args, { timeoutMs });
  if (exitCode === 0 && !timedOut) return stdout;
  const what = timedOut ? `was stopped after ${timeoutMs} ms` : `ended with ${exitCode}`;
  throw new Error(`${mainClass} ${args.join(' ')} ${what}:\n${stdout}${stderr}`);
}

export async function stopWarmClients(): Promise<void> {
  for (const host of hosts.values()) await host.stop();
  hosts.clear();
}

/** One of ours that stays, and answers each line of its input with a line. `ask` rejects when it has ended. */
export async function startProgram(
  program: string,
  args: readonly string[],
  jvmOptions: readonly string[],
): Promise<{ ask(line: string): Promise<string>; stop(): Promise<void> }> {
  const options = programArguments(await toolchain(), [...clientJvmOptions, ...jvmOptions], program, args);
  let answer: (line: string) => void = () => undefined;
  const running = startProcess('java', options, { stdin: true, onStdoutLine: (line) => answer(line) });
  setTimeout(() => void running.stop(), 2 * CLIENT_TIMEOUT_MS).unref();
  noteRaw(`$ ${[program, ...args].join(' ')}`);
  return {
    ask: (line) =>
      new Promise((resolve, reject) => {
        answer = resolve;
        void running.exited.then(() => reject(new Error(`${program} has ended: ${running.output()}`)));
        running.child.stdin?.write(`${line}\n`);
      }),
    stop: () => running.stop(),
  };
}
