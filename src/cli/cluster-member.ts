/**
 * One broker of `ottla --brokers N`, in a process of its own. The supervisor that started it speaks with it over the channel
 * that Node opens between parent and child; when that closes, the supervisor is gone, and so the broker stops.
 *
 *     supervisor: start ──> leave ──> stop
 *     broker:              serving | failed   left             (exits)
 */
import { systemTimer } from '../base/system.ts';
import { loadNodeConfig } from '../config/node-config.ts';
import { systemPlatform } from '../node/platform.ts';
import { Node } from '../node.ts';
import type { FormatOptions } from '../quorum/format.ts';
import { createLogger } from './logger.ts';
import { ownMachine } from './machine.ts';
import { prepareForLoad } from './process-tuning.ts';
import { STOP_SIGNALS } from './stop-signals.ts';

/** The supervisor is gone, and all brokers notice at once. Each stays until the others, too, have given their partitions away. */
const OTHERS_LEAVE_MS = 500;

/** What a member is told to be; plain data. */
export interface MemberStart {
  readonly kind: 'start';
  readonly nodeId: number;
  readonly clusterSize: number;
  readonly clusterId: string;
  readonly quorum: FormatOptions['quorum'];
  /** Settings that make it a member, and those of the user. */
  readonly flags: readonly (readonly [string, string])[];
  readonly overrides: readonly (readonly [string, string])[];
  readonly ephemeral: boolean;
  /** Readable log lines; otherwise JSON, each with the id of the node. */
  readonly pretty: boolean;
}

/**
 * `leave`: the broker gives its partitions away and serves on; all have done so before one stops. `stop` follows, or comes without it.
 */
export type MemberCommand = MemberStart | { readonly kind: 'leave' } | { readonly kind: 'stop' };

export type MemberReport =
  | { readonly kind: 'serving'; readonly bootstrapServers: string }
  | { readonly kind: 'left' }
  /** A signal asks it to stop; it waits for `stop`. */
  | { readonly kind: 'signalled' }
  /** The message is a sentence for the user. */
  | { readonly kind: 'failed'; readonly message: string };

/** Resolves never: the process ends by a command, a signal, or with its supervisor. */
export function runClusterMember(isForUser: (error: unknown) => error is Error): void {
  if (process.send === undefined) {
    console.error('ottla: this command is for the brokers that `ottla --brokers` starts');
    process.exitCode = 2;
    return;
  }
  let node: Node | null = null;
  let stopping = false;
  const stop = (): void => {
    if (stopping) return;
    stopping = true;
    // One that is still starting has promised nothing to anyone: it recovers when it starts again.
    if (node === null) process.exit(0);
    node.stop().then(
      () => process.exit(0),
      (error: unknown) => {
        console.error(error);
        process.exit(1);
      },
    );
  };
  // Ctrl-C and a closed terminal tell the whole group of processes; the supervisor knows whether this broker alone is meant.
  for (const signal of STOP_SIGNALS) process.on(signal, () => report({ kind: 'signalled' }));
  process.on('disconnect', () => {
    if (node === null) stop();
    else void node.leaveCluster().finally(() => systemTimer.schedule(OTHERS_LEAVE_MS, stop));
  });
  process.on('message', (command: MemberCommand) => {
    switch (command.kind) {
      case 'start':
        void start(command).then(
          (started) => {
            node = started;
            report({ kind: 'serving', bootstrapServers: started.bootstrapServers });
          },
          (error: unknown) => {
            // Anything else ends the process with its stack.
            if (!isForUser(error)) throw error;
            report({ kind: 'failed', message: error.message });
            process.disconnect?.();
            process.exitCode = 1;
          },
        );
        break;
      case 'leave':
        void (node?.leaveCluster() ?? Promise.resolve()).finally(() => report({ kind: 'left' }));
        break;
      case 'stop':
        stop();
        break;
      default:
        command satisfies never;
    }
  });
}

async function start(member: MemberStart): Promise<Node> {
  const { nodeId, clusterSize, clusterId, quorum, flags, overrides, ephemeral, pretty } = member;
  const node = await Node.start({
    config: loadNodeConfig({
      environment: process.env,
      flags: new Map(flags),
      overrides: new Map(overrides),
      clusterSize,
    }),
    ephemeral,
    format: true,
    clusterId,
    quorum,
    topics: [],
    logger: createLogger({ pretty, isTerminal: pretty, fields: { node: nodeId } }),
    platform: { ...systemPlatform, machine: ownMachine() },
    onFatal: () => process.exit(1),
  });
  prepareForLoad();
  return node;
}

function report(message: MemberReport): void {
  // The supervisor may be gone; `disconnect` tells.
  if (process.connected) process.send?.(message);
}
