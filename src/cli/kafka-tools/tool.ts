/** The interface between one of Kafka's commands and the code that runs it. */
import type { Output } from '../client/output/output.ts';
import type { StandardStreams } from '../client/run-client-command.ts';
import type { Connection, ConnectOptions } from './tool-connection.ts';
import type { OptionSpecs, ToolOptions } from './tool-options.ts';

export interface Tool {
  /** The first sentence of `--help`. */
  readonly summary: string;
  /** Describes the arguments that belong to no option. Without it, they are ignored with a warning. */
  readonly words?: string;
  readonly options: OptionSpecs;
  /** Unlike Kafka's other tools, those that use argparse accept a prefix of an option, and exit with 0 after `--help`. */
  readonly usesArgparse?: boolean;
  /** The tool also reads its flags as Go's pflag does. */
  readonly usesPflag?: boolean;
  /** Resolves with the exit code. A ToolError, TestkitError or ConfigError is printed, and the exit code is 1. */
  run(context: ToolContext): Promise<number>;
}

export interface ToolContext {
  readonly options: ToolOptions;
  readonly output: Output;
  readonly streams: StandardStreams;
  /** Connects as `--bootstrap-server` and `--command-config` say. Each call opens connections of its own. */
  connect(options?: ConnectOptions): Promise<Connection>;
  /** Runs one of Ottla's own commands in this process, and resolves with 0 or 1. A started broker keeps running. */
  runOttla(args: readonly string[]): Promise<number>;
}
