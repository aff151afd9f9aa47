/**
 * Runs one of Kafka's commands, such as `ottla kafka-topics`, and turns its outcome into Kafka's exit code.
 *
 * Existing scripts and health checks call these commands, so standard output and exit codes follow Kafka's even where they
 * look wrong, such as code 1 after `--help`. test/compat/tools/own-tools.test.ts compares them with the official tools.
 */

import { setMaxListeners } from 'node:events';
import { printable } from '../../base/printable.ts';
import { version } from '../../base/version.ts';
import { ConfigError } from '../../config/config-key.ts';
import { LAST_PATCHES } from '../../releases/emulation/tables/releases.ts';
import { lacksActiveController, MISSING_MAJORITY } from '../../toolkit/client/admin/missing-majority.ts';
import type { ClusterClient } from '../../toolkit/client/cluster-client.ts';
import { isRetriable, withPackageFailure } from '../../toolkit/client/request-errors.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import { Output } from '../client/output/output.ts';
import type { StandardStreams } from '../client/run-client-command.ts';
import { withException } from './exceptions.ts';
import { MISSING_SCRIPTS, refuseScript } from './missing-scripts.ts';
import { fromPflag } from './pflag-arguments.ts';
import type { Tool, ToolContext } from './tool.ts';
import { connect } from './tool-connection.ts';
import { ToolError } from './tool-error.ts';
import { type OptionSpecs, strayArguments, ToolOptions } from './tool-options.ts';
import { TOOLS } from './tools.ts';
import { takeZooKeeper } from './zookeeper-option.ts';

const STANDARD_OPTIONS: OptionSpecs = {
  help: { help: 'print this text' },
  version: { help: 'print the version' },
};

const NEEDS_NO_ARGUMENTS = /^zookeeper-server-start$|-server-stop$/;

/** The first argument is the name of Kafka's script. Returns the exit code. */
export async function runTool(
  [script, ...args]: readonly string[],
  streams: StandardStreams,
  runOttla: ToolContext['runOttla'],
): Promise<number> {
  const name = script!.replace(/\.(sh|bat)$/, '');
  const output = new Output({ stdout: streams.stdout, stderr: streams.stderr, isJson: false });
  const ended = new AbortController();
  setMaxListeners(0, ended.signal);
  let client: ClusterClient | undefined;

  try {
    if (name in MISSING_SCRIPTS) refuseScript(name);
    const tool = TOOLS[name]?.();
    if (tool === undefined) {
      throw new ToolError(`Ottla does not implement ${name}. It has ${Object.keys(TOOLS).sort().join(', ')}.`);
    }

    const { others, zooKeeper } = 'bootstrap-server' in tool.options ? takeZooKeeper(script!, args) : { others: args };
    const specs = { ...STANDARD_OPTIONS, ...tool.options };
    const options = new ToolOptions(specs, tool.usesPflag ? fromPflag(specs, others) : others, tool.usesArgparse);
    options.onWarning = (sentence) => output.warn(sentence);

    if (args.length === 0 && !NEEDS_NO_ARGUMENTS.test(name)) throw new ToolError(helpLines(name, tool).join('\n'));
    if (options.has('help') || options.has('version')) {
      await output.lines(options.has('help') ? helpLines(name, tool) : [`${LAST_PATCHES['4.4']} (Ottla ${version})`]);
      return options.has('help') && tool.usesArgparse !== true ? 1 : 0;
    }
    if (tool.words === undefined && options.words.length > 0) {
      output.warn(`As in Kafka, the command ignores ${strayArguments(options.words.length)}`);
    }

    return await tool.run({
      options,
      output,
      streams,
      runOttla,
      async connect(how) {
        const connection = await connect({ options, output, ended }, { zooKeeper, ...how });
        client = connection.client;
        return connection;
      },
    });
  } catch (cause) {
    const error = withPackageFailure(cause);
    if (!(error instanceof ToolError || error instanceof TestkitError || error instanceof ConfigError)) throw error;
    streams.stderr.write(`${withException(error).split('\n').map(printable).join('\n')}\n`);
    if (client && isRetriable(error) && (await lacksActiveController(client))) output.warn(MISSING_MAJORITY);
    return 1;
  } finally {
    ended.abort(new TestkitError('OTTLA_NOT_RUNNING', 'The command has ended.'));
  }
}

function helpLines(name: string, { summary, words, options }: Tool): string[] {
  const rows = Object.entries({ ...options, ...STANDARD_OPTIONS }).flatMap(([option, spec]) => {
    if (spec === 'unimplemented') return [];
    const aliases = spec.aliases === undefined ? '' : ` (also ${spec.aliases.map(flagOf).join(', ')})`;
    return [{ flag: flagOf(option) + (spec.value === undefined ? '' : ` <${spec.value}>`), help: spec.help + aliases }];
  });
  const width = Math.max(...rows.map(({ flag }) => flag.length));
  const missing = Object.keys(options).filter((option) => options[option] === 'unimplemented');
  return [
    `Usage: ${name} ${words === undefined ? '' : `${words} `}[options]`,
    '',
    summary,
    '',
    ...rows.map(({ flag, help }) => `  ${flag.padEnd(width)}  ${help}`),
    ...(missing.length === 0 ? [] : ['', `Not implemented: ${missing.map(flagOf).join(', ')}`]),
  ];
}

function flagOf(name: string): string {
  return name.length === 1 ? `-${name}` : `--${name}`;
}
