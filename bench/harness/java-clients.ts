/**
 * Runs Kafka's tools and our Java programs (test/compat/java/programs) by their main class. A new JVM spends most of a short run on JIT
 * compilation of the client, whichever server it uses.
 */
import { ToolHost, toolClasses } from '../../test/compat/java/tool-host.ts';
import { runOrThrow } from '../../test/support/processes.ts';
import { type JavaToolchain, prepareJava, programArguments, toolsOf } from '../../test/support/toolchain.ts';
import { noteRaw } from './raw.ts';
import { jvmOptionsOf } from './smoke.ts';

/** Runs a main class and returns its output, or rejects if it fails. `expectedMs` is its minimum run time, which extends the timeout. */
export type RunClient = (mainClass: string, args: readonly string[], expectedMs?: number) => Promise<string>;

const CLIENT_TIMEOUT_MS = 600_000;
const clientJvmOptions = ['-Xmx512m', '-Xms512m', '-server', '-XX:+UseG1GC'];

let java: Promise<JavaToolchain> | undefined;
/** The long-lived JVM of each main class. */
const hosts = new Map<string, ToolHost>();

export function toolchain(): Promise<JavaToolchain> {
  java ??= prepareJava().then(toolsOf);
  return java;
}

/** Runs the client in a new JVM, as Kafka's scripts do. */
export const runCold: RunClient = async (mainClass, args, expectedMs = 0) => {
  const options = programArguments(await toolchain(), jvmOptionsOf(clientJvmOptions), mainClass, args);
  const printed = await runOrThrow('java', options, { timeoutMs: expectedMs + CLIENT_TIMEOUT_MS });
  noteRaw(`$ ${[mainClass, ...args].join(' ')}`, ...printed.trimEnd().split('\n'));
  return printed;
};

/** Runs the client in a JVM that all runs of this main class share, for all servers. Callers should discard the first runs, which warm it up. */
export const runWarm: RunClient = async (mainClass, args, expectedMs = 0) => {
  const printed = await runHosted(
    mainClass,
    args,
    expectedMs,
    jvmOptionsOf([...clientJvmOptions, '-Dottla.keep.classes=true']),
  );
  noteRaw(`(warm) $ ${[mainClass, ...args].join(' ')}`, ...printed.trimEnd().split('\n'));
  return printed;
};

/** Runs kafka-storage in a reused JVM, because starting a new one takes half as long as starting the server. */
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
  const what = timedOut ? `timed out after ${timeoutMs} ms` : `exited with code ${exitCode}`;
  throw new Error(`${mainClass} ${args.join(' ')} ${what}:\n${stdout}${stderr}`);
}

export async function stopWarmClients(): Promise<void> {
  for (const host of hosts.values()) await host.stop();
  hosts.clear();
}
