/**
 * One broker process of `ottla --brokers N`. It exchanges messages with its supervisor over Node's IPC channel. If the
 * channel closes, the supervisor has died, and the broker shuts down.
 *
 *     supervisor: start ──> (admit) ──> refuse ──> prepare ──> leave ──> stop
 *     broker:     serving | failed      refused    prepared    left      (exits)
 *
 * In between, the broker can be killed and restarted within this process (change-messages.ts).
 */

import { Ages } from '../../base/ages.ts';
import { blamedKeys } from '../../base/blame.ts';
import { errorMessage } from '../../base/error-text.ts';
import { ownCli } from '../../base/own-cli.ts';
import { systemTimer } from '../../base/system.ts';
import type { FoundSources } from '../../config/sources/origins.ts';
import type { SecurityFlags } from '../../config/sources/security-flags.ts';
import type { FileSystem } from '../../io/file-system.ts';
import { providerAccess } from '../../io/regular-file.ts';
import { nodeIdsOf } from '../../local/cluster-layout.ts';
import { LocalBroker } from '../../local/local-broker.ts';
import { withWayOut } from '../../local/start/refusals.ts';
import { readMetaProperties } from '../../log/directory/directory-files.ts';
import { LastingStates } from '../../node/lasting-states.ts';
import { type MetadataProgress, Node } from '../../node/node.ts';
import { newMemoryFileSystem } from '../../node/node-storage.ts';
import { systemPlatform } from '../../node/platform.ts';
import { loadConfig } from '../../node/settings/load-config.ts';
import { addBoundaries, adoptBoundaries } from '../../toolkit/control-api/boundaries.ts';
import { ClientGate } from '../../toolkit/control-api/faults/client-gate.ts';
import { adoptFaults } from '../../toolkit/control-api/faults/cluster-faults.ts';
import { reportRefusals } from '../../toolkit/control-api/kdc/refusals.ts';
import { adoptLogins } from '../../toolkit/control-api/logins/cluster-logins.ts';
import { startupConfigsOf } from '../../toolkit/control-api/reset/startup-snapshot.ts';
import type { StartupState } from '../../toolkit/control-api/reset/startup-state.ts';
import type { StartupContent } from '../../toolkit/control-api/seeds/startup-schemas.ts';
import type { Acl } from '../../toolkit/public/security.ts';
import { portHolderNote } from '../found-broker.ts';
import { createLogger } from '../logger.ts';
import { prepareForLoad } from '../process-tuning.ts';
import { notify } from '../start-flags.ts';
import { type ChaosCommand, type ChaosStarted, startOwnChaos } from '../startup-chaos.ts';
import { STOP_SIGNALS } from '../stop-signals.ts';
import { type ChangeCommand, type ChangeReport, failureOf, type MemberPlacement } from './change-messages.ts';
import type { QuorumCommand, QuorumReport } from './lost-quorum.ts';
import type { BoundariesMessage } from './member-boundaries.ts';
import { type CopyCommand, type CopyReport, copyOwnParts } from './member-copy.ts';
import { type KdcCommand, type KdcRequest, SupervisorKdc } from './member-kdc.ts';
import { MemberRelay, type RelayMessage } from './member-relay.ts';
import { applyOwnSchemas, type SchemasCommand, type SchemasReport } from './member-schemas.ts';
import { type KeptState, keepState } from './member-snapshots.ts';
import { SupervisorControl } from './supervisor-control.ts';

/**
 * When the supervisor dies, all brokers start a controlled shutdown at once. Each broker keeps running for this long
 * after its own controlled shutdown, so that the quorum stays available until the other brokers have finished theirs.
 */
const OTHERS_LEAVE_MS = 500;
const SEEDING_HOLD = 'seeding';
/** This outlasts every timeout of the supervisor's seeding. */
const SEEDING_HOLD_MS = 600_000;

/** The supervisor's first message, which configures the broker. It must be serializable. */
export interface MemberStart extends MemberPlacement {
  readonly kind: 'start';
  readonly nodeId: number;
  readonly clusterSize: number;
  readonly clusterId: string;
  /** The brokers must agree on the machine's name, which can change before a broker's process is replaced. */
  readonly machineName: string;
  /** The broker was killed on request in an earlier process, so it starts only when it is restarted. */
  readonly staysDown: boolean;
  /** An earlier process of this broker has ended, and its lasting state with it. */
  readonly replacesProcess: boolean;
  /** The user's settings. */
  readonly overrides: readonly (readonly [string, string])[];
  readonly found: FoundSources | undefined;
  /** Keys and passwords are sent in this message rather than as process arguments, which other users can read. */
  readonly security: SecurityFlags | undefined;
  readonly clientPropertiesFile: string | undefined;
  /** Whether the supervisor runs a test KDC. */
  readonly hasKdc: boolean;
  /** The supervisor creates the topics. A broker needs them only for the control API's `reset`. */
  readonly startup: StartupState;
  /** They are added only when the cluster starts, so that a broker's restart does not bring back a removed ACL. */
  readonly acls: readonly Acl[] | undefined;
  /** Holds the requests of clients until `admit`, so that neither they nor `ottla wait` see a part of the seeds. */
  readonly holdsClients: boolean;
  readonly ephemeral: boolean;
  readonly releaseVersion?: string | undefined;
  /** True for human-readable log lines, false for JSON lines that include the node ID. */
  readonly pretty: boolean;
}

/**
 * `leave` makes the broker hand over its partitions but keep running. To stop the cluster, the supervisor sends `leave`
 * to all brokers, waits until they have left, and then sends `stop`. To stop a single broker, it sends only `stop`.
 */
export type MemberCommand =
  | MemberStart
  | CopyCommand
  | BoundariesMessage
  | SchemasCommand
  | ChaosCommand
  | ChangeCommand
  | KdcCommand
  | QuorumCommand
  | Extract<KeptState, { kind: 'snapshot' }>
  | RelayMessage
  | { readonly kind: 'admit'; readonly content: StartupContent }
  /** Precedes `prepare`, so that no broker accepts a write that the others would not wait for. */
  | { readonly kind: 'refuse' }
  /** Precedes `leave`, for the writes that need all replicas. */
  | { readonly kind: 'prepare' }
  | { readonly kind: 'leave' }
  | { readonly kind: 'progress' }
  | { readonly kind: 'stop' };

export type MemberReport =
  | CopyReport
  | BoundariesMessage
  | SchemasReport
  | ChaosStarted
  | ChangeReport
  | KdcRequest
  | QuorumReport
  | KeptState
  | RelayMessage
  | { readonly kind: 'serving'; readonly bootstrapServers: string }
  | { readonly kind: 'progress'; readonly progress: MetadataProgress | null }
  | { readonly kind: 'refused' }
  | { readonly kind: 'prepared' }
  | { readonly kind: 'left' }
  /** The broker received a stop signal, and waits for the supervisor's `stop`. */
  | { readonly kind: 'signalled' }
  /** Startup failed. The message is written for the user. */
  | { readonly kind: 'failed'; readonly message: string; readonly keys: readonly string[] };

/** Installs the message handlers. The process exits on a `stop` command, or when its supervisor dies. */
export function runClusterMember(isForUser: (error: unknown) => error is Error): void {
  if (process.send === undefined) {
    console.error('ottla: this command is internal; use `ottla --brokers N` to start a cluster');
    process.exitCode = 2;
    return;
  }

  const relay = new MemberRelay(report, () => broker?.latestTestkit ?? null);
  const control = new SupervisorControl(report, relay);
  const memory = newMemoryFileSystem(systemPlatform);
  let broker: LocalBroker | null = null;
  let kdc: SupervisorKdc | null = null;
  let placement: MemberPlacement;
  let startup: StartupState;
  let stopping = false;
  let isAdmitted = false;

  /** Returns null if the broker is down or starting. A paused or isolated broker could not shut down cleanly. */
  const healedNode = async (): Promise<Node | null> => {
    if (broker?.node) await broker.change('heal');
    return broker?.node ?? null;
  };
  const prepare = async (): Promise<void> => {
    broker?.node?.refuseWrites();
    await (await healedNode())?.prepareToLeave((nodeId) => control.stateOf(nodeId) !== 'down');
  };
  const leave = async (): Promise<void> => (await healedNode())?.leaveCluster();

  const stop = (): void => {
    if (stopping) return;
    stopping = true;
    // A broker that is still starting has not acknowledged any writes, so it can exit at once. It recovers its logs on
    // its next start.
    healedNode()
      .then((node) => node?.stop())
      .then(
        () => process.exit(0),
        (error: unknown) => {
          console.error(error);
          process.exit(1);
        },
      );
  };

  // Pressing Ctrl-C or closing the terminal sends a signal to the whole process group. The broker therefore only
  // reports the signal, and the supervisor decides whether to stop this broker or the whole cluster.
  for (const signal of STOP_SIGNALS) process.on(signal, () => report({ kind: 'signalled' }));
  process.on('disconnect', () => {
    if (!broker?.node) stop();
    else
      void prepare()
        .then(leave)
        .finally(() => systemTimer.schedule(OTHERS_LEAVE_MS, stop));
  });

  process.on('message', (command: MemberCommand) => {
    const node = broker?.node ?? null;
    switch (command.kind) {
      case 'start':
        placement = command;
        ownCli.propertiesFile = command.clientPropertiesFile;
        startup = command.startup;
        startup.snapshots ??= new Map();
        kdc = command.hasKdc ? new SupervisorKdc(report) : null;
        reportRefusals(kdc, () => broker?.node?.testkit);
        broker = newBroker(command, control, kdc, memory, () => placement);
        if (command.staysDown) break;

        void broker.start().then(
          () => {
            const started = broker!.node!;
            if (command.holdsClients && !isAdmitted)
              started.testkit.service(ClientGate).hold(SEEDING_HOLD, SEEDING_HOLD_MS);
            if (command.nodeId === 1) report({ kind: 'startup-configs', configs: startupConfigsOf(started.testkit) });
            report({ kind: 'serving', bootstrapServers: started.bootstrapServers });
          },
          async (cause: unknown) => {
            const error = withWayOut(cause, { syntax: 'flags', ephemeral: command.ephemeral });
            // An unexpected error crashes the process with a stack trace.
            if (!isForUser(error)) throw error;
            const message = error.message + (await portHolderNote(error));
            report({ kind: 'failed', message, keys: blamedKeys(error) });
            process.disconnect?.();
            process.exitCode = 1;
          },
        );
        break;
      case 'copy':
        if (node === null) report({ kind: 'copied', failure: 'a broker was restarted' });
        else void copyOwnParts(node.testkit, command).then(report);
        break;
      case 'boundaries':
        report({
          kind: 'boundaries',
          boundaries: node === null ? [] : addBoundaries.run(node.testkit, command.boundaries),
        });
        break;
      case 'schemas':
        if (node === null)
          report({ kind: 'applied', failure: 'A broker was restarted while it registered the schemas.' });
        else void applyOwnSchemas(node.testkit, command).then(report);
        break;
      case 'chaos':
        if (node === null) report({ kind: 'chaos', failure: 'A broker was restarted while it started chaos.' });
        else void startOwnChaos(node.testkit.cluster, command).then(report);
        break;
      case 'change':
        placement = command.placement;
        void failureOf(broker!.change(command.action)).then((failure) =>
          report({ kind: 'changed', id: command.id, state: broker!.state, failure }),
        );
        break;
      case 'quorum':
        report({
          kind: 'quorum',
          directoryId: readMetaProperties(memory, new Map(placement.flags).get('log.dirs')!)?.directoryId ?? null,
          voters: broker!.latestTestkit?.quorum.voters.voters.map(({ directoryId }) => directoryId) ?? [],
          isLeader: node !== null && node.testkit.quorum.leaderId === node.nodeId,
        });
        break;
      case 'progress':
        report({ kind: 'progress', progress: broker!.metadataProgress });
        break;
      case 'relay':
        void relay.receive(command);
        break;
      case 'states':
      case 'result':
        control.receive(command);
        break;
      case 'kdc-result':
      case 'kdc-refusal':
        kdc?.receive(command);
        break;
      case 'snapshot':
        keepState(startup, command);
        break;
      case 'admit':
        isAdmitted = true;
        Object.assign(startup, command.content);
        if (!stopping) node?.testkit.service(ClientGate).resume(SEEDING_HOLD);
        break;
      case 'refuse':
        node?.refuseWrites();
        report({ kind: 'refused' });
        break;
      case 'prepare':
        void prepare().finally(() => report({ kind: 'prepared' }));
        break;
      case 'leave':
        void leave().finally(() => report({ kind: 'left' }));
        break;
      case 'stop':
        stop();
        break;
      default:
        command satisfies never;
    }
  });
}

function newBroker(
  member: MemberStart,
  control: SupervisorControl,
  kdc: SupervisorKdc | null,
  memory: FileSystem,
  placement: () => MemberPlacement,
): LocalBroker {
  const { nodeId, clusterSize, clusterId, overrides, ephemeral, pretty } = member;
  const logger = createLogger({ pretty, isTerminal: pretty, fields: { node: nodeId } });
  const keptAcrossRestarts = {
    ages: new Ages(),
    lasting: new LastingStates(),
    ...(ephemeral ? { fileSystem: memory } : {}),
  };
  let hasStarted = false;

  return new LocalBroker({
    nodeId,
    platform: { ...systemPlatform, hostname: () => member.machineName },
    async startNode(platform) {
      const { flags, quorum } = placement();
      const config = loadConfig({
        environment: process.env,
        flags: new Map(flags),
        overrides: new Map(overrides),
        found: member.found,
        isStandalone: true,
        securityFlags: member.security,
        providerAccess,
        clusterSize,
      });

      const node = await Node.start({
        ...keptAcrossRestarts,
        config,
        ephemeral,
        format: true,
        releaseVersion: member.releaseVersion,
        clusterId,
        quorum,
        topics: [],
        acls: hasStarted ? [] : member.acls,
        startup: member.startup,
        brokerControl: control,
        localNodeIds: nodeIdsOf({ brokers: clusterSize }),
        kdc,
        logger,
        notify,
        platform,
        onFatal: () => process.exit(1),
      });

      if (!hasStarted) prepareForLoad(config);
      if (!hasStarted && member.replacesProcess) {
        node.testkit.events.recent.lostUntilMs = platform.clock.nowMs();
        Promise.all([adoptFaults(node.testkit), adoptLogins(node.testkit)]).catch((error: unknown) =>
          logger.warn('could not copy the faults of the other brokers', { reason: errorMessage(error) }),
        );
      }
      if (hasStarted || member.replacesProcess) void adoptBoundaries(node.testkit);
      hasStarted = true;
      return node;
    },
  });
}

function report(message: MemberReport, onSent: () => void = () => {}): void {
  // If the supervisor has died, the `disconnect` handler stops the broker.
  if (process.connected) process.send?.(message, onSent);
  else onSent();
}
