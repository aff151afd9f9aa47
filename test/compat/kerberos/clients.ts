// Each client logs in with GSSAPI, produces a record to a new topic, and reads it back.

import { join } from 'node:path';
import { expect } from 'vitest';
import { runOrThrow } from '../../support/processes.ts';
import { prepareGo, prepareJava, prepareKcat, toolsOf } from '../../support/toolchain.ts';
import type { ToolHost } from '../java/tool-host.ts';
import { mitEnvironment, prepareMit } from './mit-kerberos.ts';

export const java = await prepareJava();
export const go = await prepareGo(join(import.meta.dirname, 'go'));
const [mit, kcat] = [await prepareMit(), await prepareKcat()];
/** The first toolchain that is missing, if there is one. */
export const needed = [mit, kcat, go].find(({ kind }) => kind === 'missing') ?? java;

export interface Target {
  readonly bootstrap: string;
  /** A JVM that was started with `krb5ConfFile`. */
  readonly host: ToolHost;
  readonly krb5ConfFile: string;
  readonly propertiesFile: string;
  readonly librdkafkaFile: string;
  readonly principal: string;
  readonly keytabFile: string;
  readonly caFile?: string | null;
  /** The environment of kcat. By default it has an empty credential cache. */
  readonly env?: NodeJS.ProcessEnv;
}

export const CLIENTS = ['Java', 'kcat', 'franz-go', 'sarama-v1'] as const;
type Client = (typeof CLIENTS)[number] | 'sarama-v0';

let topicCount = 0;

export async function expectRoundTrip(client: Client, target: Target): Promise<void> {
  const topic = `${client}-${topicCount++}`;
  expect(await roundTrip(client, target, topic)).toBe(`${topic}\n`);
}

/** Runs one of Kafka's tools, which must succeed, and returns its output. */
export async function runTool(target: Target, ...[tool, args, options]: Parameters<ToolHost['run']>): Promise<string> {
  const connection = ['--bootstrap-server', target.bootstrap, '--command-config', target.propertiesFile];
  const { exitCode, stdout, stderr } = await target.host.run(tool, [...connection, ...args], options);
  expect(exitCode, stdout + stderr).toBe(0);
  return stdout;
}

export function runKcat(target: Target, args: readonly string[], input = ''): Promise<string> {
  const env = target.env ?? mitEnvironment(target.krb5ConfFile);
  return runOrThrow(toolsOf(kcat).kcat, ['-F', target.librdkafkaFile, '-b', target.bootstrap, ...args], { env, input });
}

async function roundTrip(client: Client, target: Target, topic: string): Promise<string> {
  if (client === 'Java') {
    await runTool(target, 'kafka-topics', ['--create', '--topic', topic, '--partitions', '3']);
    await runTool(target, 'kafka-console-producer', ['--topic', topic], { stdin: `${topic}\n` });
    return runTool(target, 'kafka-console-consumer', ['--topic', topic, '--from-beginning', '--max-messages', '1']);
  }
  if (client === 'kcat') {
    await runKcat(target, ['-P', '-t', topic], `${topic}\n`);
    return runKcat(target, ['-C', '-t', topic, '-c', '1', '-m', '60']);
  }
  const { bootstrap, krb5ConfFile, principal, keytabFile, caFile } = target;
  const args = [client, bootstrap, topic, krb5ConfFile, principal, keytabFile, ...(caFile ? [caFile] : [])];
  return runOrThrow(toolsOf(go).program, args);
}
