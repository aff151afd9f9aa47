// The two sides of a comparison, and the normalisation that removes ids, times, addresses and folders from their output.

import { expect } from 'vitest';
import { metadataBarrier } from '../../support/clients/metadata-barrier.ts';
import type { RunningBroker } from '../../support/clusters/brokers.ts';
import { withKafkasErrorLines } from '../../support/error-messages.ts';
import type { RunningProcess } from '../../support/processes.ts';
import { startWrapper, type ToolHost, type ToolName, type ToolOptions, type ToolResult } from './tool-host.ts';

const optionsThatChange = /^--(create|alter|delete|add|remove|delete-config|execute|cancel|election-type)\b/;
const toolsThatChange: ReadonlySet<ToolName> = new Set([
  'admin-client',
  'kafka-features',
  'kafka-client-metrics',
  'kafka-cluster',
]);

/** The broker or cluster that tools run against. */
export interface ToolTarget {
  readonly kind: RunningBroker['kind'];
  readonly bootstrap: string;
  /** The values specific to this target (addresses, directories, ids), by placeholder name. */
  readonly places: ReadonlyMap<string, string>;
  /** For a cluster, the ports of the running nodes. */
  readonly runningPorts?: readonly number[];
  /** For a cluster, these stop a node cleanly and start it again. */
  stopNode?(nodeId: number): Promise<void>;
  startNode?(nodeId: number): Promise<void>;
}

/** A target with the JVM that runs the official tools against it. */
export class Side<Target extends ToolTarget = RunningBroker> {
  readonly broker: Target;
  readonly host: ToolHost;

  constructor(broker: Target, host: ToolHost) {
    this.broker = broker;
    this.host = host;
  }

  /** Runs a tool against this side's broker. */
  async run(tool: ToolName, args: readonly string[], options: ToolOptions = {}): Promise<ToolResult> {
    const result = await this.host.run(tool, ['--bootstrap-server', this.broker.bootstrap, ...args], options);
    await this.settled(tool, args);
    return result;
  }

  /**
   * Waits for metadata to propagate after a call that may have changed it. A single Ottla node applies a change before it responds, so it
   * gets no wait.
   */
  async settled(tool: ToolName, args: readonly string[]): Promise<void> {
    if (!toolsThatChange.has(tool) && !args.some((arg) => optionsThatChange.test(arg))) return;
    const { kind, bootstrap, runningPorts } = this.broker;
    const own = kind === 'apache' ? [Number(bootstrap.split(':').at(-1))] : [];
    for (const port of runningPorts ?? own) await metadataBarrier(port);
  }

  /** Starts a tool in a separate process, so that it can run while other tools do. */
  start(tool: ToolName, args: readonly string[]): RunningProcess {
    return startWrapper(this.host.java, tool, ['--bootstrap-server', this.broker.bootstrap, ...args]);
  }

  /** Runs a tool that must succeed, and returns its standard output. */
  async output(tool: ToolName, args: readonly string[], options: ToolOptions = {}): Promise<string> {
    const result = await this.run(tool, args, options);
    if (result.exitCode !== 0 || result.timedOut) {
      const how = result.timedOut ? 'did not end' : `ended with ${result.exitCode}`;
      throw new Error(`${this.broker.kind}: ${tool} ${args.join(' ')} ${how}\n${result.stdout}\n${result.stderr}`);
    }
    return result.stdout;
  }

  /** Runs a tool that may fail, and returns its exit code and both output streams, normalised. */
  async outcome(tool: ToolName, args: readonly string[], options: ToolOptions = {}): Promise<string> {
    const result = await this.run(tool, args, options);
    const text = `exit ${result.timedOut ? 'timed out' : result.exitCode}\n${result.stdout}\n--\n${result.stderr}`;
    return this.normalise(withoutClientNoise(text));
  }

  /** Writes records with the console producer, one per line. */
  async produce(topic: string, lines: readonly string[], args: readonly string[] = []): Promise<void> {
    const result = await this.run('kafka-console-producer', ['--topic', topic, ...args], {
      stdin: `${lines.join('\n')}\n`,
    });
    // The console producer only logs a failed send, and still exits with 0.
    if (result.exitCode !== 0 || result.timedOut || /ERROR|Exception/.test(result.stderr)) {
      throw new Error(`${this.broker.kind}: produce to ${topic} failed\n${result.stdout}\n${result.stderr}`);
    }
  }

  normalise(text: string): string {
    return normalise(text, this.broker.places);
  }

  withoutNoise(text: string): string {
    return withoutClientNoise(text);
  }
}

/** Removes the clients' own progress and advice lines, whose number depends on timing. */
function withoutClientNoise(text: string): string {
  return text
    .split('\n')
    .filter(
      (line) =>
        !/^\[[^\]]*\] WARN .*\((org\.apache\.kafka\.clients\.|org\.apache\.kafka\.common\.utils\.AppInfoParser)/.test(
          line,
        ),
    )
    .join('\n');
}

function normalise(text: string, places: ReadonlyMap<string, string>): string {
  // One value may be a substring of another.
  const longestFirst = [...places].sort(([, a], [, b]) => b.length - a.length);
  return (
    longestFirst
      .reduce((replaced, [name, value]) => replaced.replaceAll(wholly(value), `<${name}>`), text)
      .replace(/^\[\d{4}-[^\]]*\]/gm, '[<time>]')
      .replace(/\b[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}\b/g, '<uuid>')
      .replace(/(TopicId: |topic id |topicId[=:] ?|"topicId":")[\w-]{22}/gi, '$1<uuid>')
      .replace(/\b(clientId=[\w-]*?)\d+\b/g, '$1<n>')
      .replace(/\b(CreateTime|LogAppendTime):\d+/g, '$1:<time>')
      .replace(/\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d[.:,]\d{3}(Z|\+\d\d:\d\d)?/g, '<time>')
      // Column padding depends on the widest id, and ids contain ports.
      .replace(/[ \t]+$/gm, '')
  );
}

/** Matches a number only as a whole word, because a port's digits can also occur in timestamps and checksums. */
function wholly(value: string): string | RegExp {
  return /^\d+$/.test(value) ? new RegExp(`\\b${value}\\b`, 'g') : value;
}

/** Collapses the whitespace in each line, for tables whose column widths depend on their contents. */
export function words(text: string): string {
  return text
    .split('\n')
    .map((line) => line.trim().split(/\s+/).join(' '))
    .filter((line) => line !== '')
    .join('\n');
}

export function sortedLines(text: string): string {
  return text.split('\n').filter(Boolean).sort().join('\n');
}

export interface Sides {
  readonly ottla: Side;
  readonly apache: Side;
}

/** Runs `act` on both sides concurrently. */
export async function onBoth<T>(sides: Sides, act: (side: Side) => Promise<T>): Promise<{ ottla: T; apache: T }> {
  const [ottla, apache] = await Promise.all([act(sides.ottla), act(sides.apache)]);
  return { ottla, apache };
}

/** Runs `act` on both sides, expects the same text, and returns it for further checks. */
export async function expectSame(sides: Sides, act: (side: Side) => Promise<string>): Promise<string> {
  const { ottla, apache } = await onBoth(sides, act);
  expect(withKafkasErrorLines(ottla, apache)).toBe(apache);
  return ottla;
}
