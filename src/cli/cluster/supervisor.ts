/**
 * The supervisor of `ottla --brokers N`, which runs each broker of the cluster in a child process.
 *
 * - Startup locks the directory, spawns all processes, waits until they accept requests, and creates the topics.
 * - A process that exits is restarted with exponential backoff, unless the quorum's data is gone.
 * - If another process takes the directory's lock, the brokers are killed, because a clean shutdown would write there.
 * - A broker can be killed, paused or isolated on request. Its process then keeps running (member-changes.ts).
 * - Shutdown makes all brokers refuse writes, replicate their logs and hand over their partitions, and then stops them.
 *   A second signal kills them.
 */

import type { ChildProcess } from 'node:child_process';
import { hostname } from 'node:os';
import { blame } from '../../base/blame.ts';
import type { Timer, TimerHandle } from '../../base/clock.ts';
import type { Logger } from '../../base/logger.ts';
import { ownCli } from '../../base/own-cli.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { REGISTRY_PORT } from '../../config/registry-settings.ts';
import type { SecurityFlags } from '../../config/sources/security-flags.ts';
import { onEnded, onOwnMessage, startNodeChild } from '../../io/node-child.ts';
import {
  type ClusterDirectory,
  ClusterError,
  memberQuorum,
  memberSettings,
  nodeIdsOf,
} from '../../local/cluster-layout.ts';
import { lastingRefusal } from '../../local/lasting-refusal.ts';
import { PROCESS_LIMIT_ADVICE } from '../../local/start/refusals.ts';
import { withRemedy } from '../../log/storage-error.ts';
import type { MetadataProgress } from '../../node/node.ts';
import type { KdcControl } from '../../toolkit/control-api/kdc/kdc-control.ts';
import type { StartupContent } from '../../toolkit/control-api/seeds/startup-schemas.ts';
import { MEMBER_COMMAND } from '../command-line.ts';
import { openOutput, STDERR, STDOUT } from '../descriptor-output.ts';
import type { BrokerFacts } from '../running-brokers.ts';
import type { MemberPlacement } from './change-messages.ts';
import type { MemberCommand, MemberReport, MemberStart } from './cluster-member.ts';
import { untilQuorumIsLost } from './lost-quorum.ts';
import { MemberChanges } from './member-changes.ts';
import { forwardRefusals, serveKdcRequest } from './member-kdc.ts';
import { requestOfMember } from './member-request.ts';
import { type KeptState, keepState } from './member-snapshots.ts';

export interface SupervisorOptions {
  readonly directory: ClusterDirectory;
  /** The port of each broker's client listener, in node ID order. */
  readonly ports: readonly number[];
  readonly host: string;
  /** Each broker's advertised address. If null, brokers advertise the address that the client connected to. */
  readonly advertised: readonly Endpoint[] | null;
  readonly logLevel: string;
  /** Each broker's metrics port, or null if metrics are not served. */
  readonly metricsPorts: readonly number[] | null;
  /** Each broker's second port for the schema registry. It is empty if there is none. */
  readonly registryPorts?: readonly number[];
  readonly overrides: ReadonlyMap<string, string>;
  readonly found?: MemberStart['found'];
  readonly security: SecurityFlags | undefined;
  readonly kdc?: KdcControl | null;
  readonly startup: MemberStart['startup'];
  readonly acls?: MemberStart['acls'];
  /** Makes the brokers hold the requests of clients until `admitClients` is called. */
  readonly holdsClients?: boolean;
  readonly ephemeral: boolean;
  readonly releaseVersion?: string | undefined;
  readonly pretty: boolean;
  /** The script that this process runs. */
  readonly script: string;
  /** Called when a broker's process is spawned, becomes ready or exits, and when a broker is changed on request. */
  readonly onChange: (brokers: readonly BrokerFacts[]) => void;
  /** Called after all brokers were killed because the cluster cannot serve again. */
  readonly onFailure: (message: string) => void;
  readonly timer: Timer;
  readonly logger: Logger;
}

interface Member {
  readonly nodeId: number;
  /** 0 until the broker reports the free port that it picked. */
  port: number;
  child: ChildProcess | null;
  bootstrapServers: string | null;
  /** The number of consecutive unexpected exits. */
  failures: number;
  restart: TimerHandle | null;
}

const BACKOFF_MS = 200;
const BACKOFF_MAX_MS = 10_000;
/** A broker's failure count is reset once it has been up for this long. */
const STEADY_MS = 30_000;
/** The time limit for all brokers to hand over their partitions and exit. */
const STOP_TIMEOUT_MS = 30_000;
const GROUP_SIGNAL_WAIT_MS = 50;
const LOCK_CHECK_MS = 1000;

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #members: readonly Member[];
  readonly #changes: MemberChanges;
  readonly #machineName = hostname();
  #isRunning = false;
  #isStopping = false;
  #quorumWatch: Promise<void> | null = null;
  #lockCheck: TimerHandle | null = null;
  #holdsClients: boolean;
  #wake: () => void = () => {};
  #startFailure: Error | null = null;

  constructor(options: SupervisorOptions) {
    this.#options = options;
    this.#holdsClients = options.holdsClients === true;
    this.#members = nodeIdsOf(options.directory.layout).map((nodeId, index) => ({
      nodeId,
      port: options.ports[index] ?? 0,
      child: null,
      bootstrapServers: null,
      failures: 0,
      restart: null,
    }));
    this.#changes = new MemberChanges({
      nodeIds: this.#members.map(({ nodeId }) => nodeId),
      placementOf: (nodeId) => this.#placementOf(this.#members[nodeId - 1]!),
      isStopping: () => this.#isStopping,
      restartRefusal: () => this.#restartRefusal(),
      timer: options.timer,
      onChanged: () => this.#reportChange(),
      logger: options.logger,
    });
    if (options.kdc) forwardRefusals(options.kdc, () => this.#firstRunning());
  }

  /**
   * Resolves when all brokers accept requests. If one fails to start, kills the others and rejects with ClusterError.
   */
  async start(): Promise<void> {
    for (const member of this.#members) this.#spawn(member);
    await this.#until(
      () => this.#startFailure !== null || this.#members.every((member) => member.bootstrapServers !== null),
    );
    if (this.#startFailure !== null) {
      await this.kill();
      throw this.#startFailure;
    }
    this.#isRunning = true;
    this.#options.directory.formed();
    this.#watchLock();
  }

  /** `content` replaces that of the brokers' startup state. */
  admitClients(content: StartupContent = {}): void {
    Object.assign(this.#options.startup, content);
    this.#holdsClients = false;
    for (const { child } of this.#members) if (child !== null) send(child, { kind: 'admit', content });
  }

  metadataProgress(): Promise<(MetadataProgress | null)[]> {
    type Report = Extract<MemberReport, { kind: 'progress' }>;
    const requests = this.#members.map(async ({ child }) => {
      const report = await requestOfMember<MemberCommand, Report>(child, { kind: 'progress' }, 'progress');
      return report?.progress ?? null;
    });
    return Promise.all(requests);
  }

  /** Returns null while the broker's process is not running. */
  processOf(nodeId: number): ChildProcess | null {
    return this.#members[nodeId - 1]?.child ?? null;
  }

  /** The addresses of all brokers. */
  get bootstrapServers(): string {
    return this.#members.map(({ bootstrapServers }) => bootstrapServers).join(',');
  }

  #keep(kept: KeptState): void {
    keepState(this.#options.startup, kept);
    for (const { nodeId, child } of this.#members) {
      if (child !== null && kept.kind === 'snapshot' && !kept.knownTo.includes(nodeId)) send(child, kept);
    }
  }

  #firstRunning(): ChildProcess | null {
    return this.#members.find(({ nodeId }) => this.#changes.isRunning(nodeId))?.child ?? null;
  }

  #reportChange(): void {
    this.#options.onChange(
      this.#members.map(({ nodeId, child, bootstrapServers }) => {
        const disruption = this.#changes.disruptionOf(nodeId);
        return { nodeId, pid: child?.pid ?? null, bootstrapServers, ...(disruption === null ? {} : { disruption }) };
      }),
    );
  }

  /** Shuts all brokers down cleanly, and resolves when they have exited. */
  async stop(): Promise<void> {
    this.#isStopping = true;
    this.#lockCheck?.cancel();
    for (const { restart } of this.#members) restart?.cancel();
    const { timer, logger } = this.#options;
    const timeout = timer.schedule(STOP_TIMEOUT_MS, () => {
      logger.warn('shutdown timed out; killing the remaining brokers');
      void this.kill();
    });
    await this.#commandAll('refuse', 'refused');
    await this.#commandAll('prepare', 'prepared');
    await this.#commandAll('leave', 'left');
    for (const { child } of this.#members) if (child !== null) send(child, { kind: 'stop' });
    await this.#untilAllExited();
    timeout.cancel();
  }

  /** Sends a command to the brokers that are serving, and waits until each has replied or exited. */
  async #commandAll(kind: 'refuse' | 'prepare' | 'leave', reply: MemberReport['kind']): Promise<void> {
    const done = new Set<ChildProcess>();
    for (const { child, bootstrapServers } of this.#members) {
      if (child === null || bootstrapServers === null) continue;
      onOwnMessage(child, 'kind', (report: MemberReport) => {
        if (report.kind === reply) done.add(child);
        this.#wake();
      });
      send(child, { kind });
    }
    await this.#until(() =>
      this.#members.every(
        ({ child, bootstrapServers }) => child === null || bootstrapServers === null || done.has(child),
      ),
    );
  }

  /** Sends SIGKILL to all brokers, and resolves when they have exited. */
  async kill(): Promise<void> {
    this.#isStopping = true;
    this.#lockCheck?.cancel();
    for (const { child, restart } of this.#members) {
      restart?.cancel();
      child?.kill('SIGKILL');
    }
    await this.#untilAllExited();
  }

  #untilAllExited(): Promise<void> {
    return this.#until(() => this.#members.every(({ child }) => child === null));
  }

  /** Waits until the condition is true, checking it after each message or exit of a child process. */
  async #until(condition: () => boolean): Promise<void> {
    while (!condition()) {
      const wake = this.#wake;
      await new Promise<void>((resolve) => {
        this.#wake = () => {
          wake();
          resolve();
        };
      });
    }
  }

  #placementOf({ nodeId, port }: Member): MemberPlacement {
    const { directory, host, advertised, metricsPorts, logLevel } = this.#options;
    const { layout, isFormed } = directory;
    const advertise = advertised?.[nodeId - 1];
    const flags = memberSettings(layout, { nodeId, host, advertise, port, dataDir: directory.memberPath(nodeId) });
    flags.set('ottla.log.level', logLevel);
    const metricsPort = metricsPorts?.[nodeId - 1];
    if (metricsPort !== undefined) flags.set('ottla.metrics.port', String(metricsPort));
    const registryPort = this.#options.registryPorts?.[nodeId - 1];
    if (registryPort !== undefined) flags.set(REGISTRY_PORT, String(registryPort));
    return { quorum: memberQuorum(layout, nodeId, isFormed), flags: [...flags] };
  }

  #spawn(member: Member): void {
    const { script, directory, overrides, ephemeral, pretty, kdc = null } = this.#options;
    const { layout } = directory;
    const { nodeId } = member;

    const child = startNodeChild(script, [MEMBER_COMMAND], {
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
      serialization: 'advanced',
    });
    member.child = child;
    this.#reportChange();
    this.#options.logger.info('a broker is started', { node: nodeId, processId: child.pid });
    this.#forwardOutput(nodeId, child);

    send(child, {
      kind: 'start',
      nodeId,
      clusterSize: layout.brokers,
      clusterId: layout.clusterId,
      machineName: this.#machineName,
      ...this.#placementOf(member),
      replacesProcess: this.#isRunning,
      staysDown: this.#changes.disruptionOf(nodeId) === 'down',
      overrides: [...overrides],
      found: this.#options.found,
      security: this.#options.security,
      clientPropertiesFile: ownCli.propertiesFile,
      hasKdc: kdc !== null,
      startup: this.#options.startup,
      acls: this.#isRunning ? [] : this.#options.acls,
      holdsClients: this.#holdsClients,
      ephemeral,
      releaseVersion: this.#options.releaseVersion,
      pretty,
    });
    this.#changes.spawned(nodeId, (command) => send(child, command));

    let reason: string | null = null;
    let keys: readonly string[] = [];
    let steady: TimerHandle | null = null;
    onOwnMessage(child, 'kind', (report: MemberReport) => {
      if (report.kind === 'serving') {
        member.bootstrapServers = report.bootstrapServers;
        // A broker that picked a free port keeps that port when it is restarted.
        member.port = Number(report.bootstrapServers.slice(report.bootstrapServers.lastIndexOf(':') + 1));
        this.#changes.serving(nodeId);
        this.#reportChange();
        steady = this.#options.timer.schedule(STEADY_MS, () => {
          member.failures = 0;
        });
      } else if (report.kind === 'failed') [reason, keys] = [report.message, report.keys];
      else if (report.kind === 'signalled') this.#stopOne(child);
      else if (report.kind === 'request' || report.kind === 'changed') this.#changes.receive(nodeId, report);
      else if (report.kind === 'snapshot' || report.kind === 'startup-configs') this.#keep(report);
      else if (report.kind === 'relay') this.#changes.relay(nodeId, report);
      else if (report.kind === 'kdc-request') void serveKdcRequest(kdc!, report).then((result) => send(child, result));
      this.#wake();
    });

    child.on('error', (error) => {
      reason = error.message;
      if (!this.#isRunning && !this.#isStopping)
        this.#startFailure ??= new ClusterError(`Broker ${nodeId} did not start: ${withRemedy(error)}`, {
          cause: error,
        });
    });

    onEnded(child, this.#options.timer, () => {
      const { exitCode: code, signalCode: signal } = child;
      steady?.cancel();
      member.child = null;
      this.#changes.exited(nodeId);
      this.#reportChange();
      // Node.js aborts if it cannot create its threads.
      if (signal === 'SIGABRT' && !this.#isRunning)
        reason ??= `signal ${signal}, as when the system refuses a thread. ${PROCESS_LIMIT_ADVICE}`;
      this.#onExit(member, reason ?? (signal === null ? `exit code ${code}` : `signal ${signal}`), keys);
      this.#wake();
    });
  }

  /**
   * Stops one broker that received a signal, after a short delay. The signal may have gone to the whole process group.
   * In that case the supervisor receives it during the delay, and stops all brokers together instead.
   */
  #stopOne(child: ChildProcess): void {
    this.#options.timer.schedule(GROUP_SIGNAL_WAIT_MS, () => {
      if (!this.#isStopping) send(child, { kind: 'stop' });
    });
  }

  #onExit(member: Member, reason: string, keys: readonly string[]): void {
    const { timer, logger } = this.#options;
    if (this.#isStopping) return;
    if (!this.#isRunning) {
      this.#startFailure ??= blame(new ClusterError(`Broker ${member.nodeId} did not start: ${reason}`), ...keys);
      return;
    }
    if (this.#options.ephemeral) this.#quorumWatch ??= this.#watchQuorum();
    const delayMs = Math.min(BACKOFF_MAX_MS, BACKOFF_MS * 2 ** member.failures);
    member.failures++;
    logger.warn('a broker exited; restarting it', { node: member.nodeId, reason, delayMs });
    member.restart = timer.schedule(delayMs, () => {
      member.restart = null;
      void this.#restart(member);
    });
  }

  async #restart(member: Member): Promise<void> {
    const { directory, logger, timer } = this.#options;
    if (this.#restartRefusal() !== null && directory.lockLoss() === null)
      logger.warn('too few controllers have their data; waiting for one to rejoin the quorum', { node: member.nodeId });
    const refusal = await lastingRefusal(() => this.#restartRefusal(), timer);
    if (refusal !== null) await this.#fail(refusal.message);
    else if (!this.#isStopping) this.#spawn(member);
  }

  /** A stop ends the wait for a verdict. */
  #restartRefusal(): ClusterError | null {
    return this.#isStopping ? null : this.#options.directory.restartRefusal();
  }

  async #fail(message: string): Promise<void> {
    if (this.#isStopping) return;
    await this.kill();
    this.#options.onFailure(message);
  }

  #watchLock(): void {
    const { directory, timer } = this.#options;
    const loss = directory.lockLoss();
    if (loss !== null) void this.#fail(loss.message);
    else if (!this.#isStopping) this.#lockCheck = timer.schedule(LOCK_CHECK_MS, () => this.#watchLock());
  }

  async #watchQuorum(): Promise<void> {
    const { directory, timer } = this.#options;
    const { controllers } = directory.layout;
    await untilQuorumIsLost(() => controllers.flatMap(({ nodeId }) => this.processOf(nodeId) ?? []), timer);
    await this.#fail(
      "The cluster cannot recover, because the quorum's data is gone. With --ephemeral, a controller's data ends with " +
        'its process, and no majority of the controllers is left. Start the cluster again. To test such a failure, ' +
        'use --data-dir, or "ottla broker kill", which keeps the data.',
    );
  }

  /** Forwards a broker's output. Lines are prefixed with the node ID, except JSON lines, which already contain it. */
  #forwardOutput(nodeId: number, child: ChildProcess): void {
    // This module is loaded lazily, because a single broker does not need it.
    const { createInterface } = process.getBuiltinModule('node:readline');
    for (const [from, to] of [
      [child.stdout, STDOUT],
      [child.stderr, STDERR],
    ] as const) {
      if (!from) continue;
      const output = openOutput(to);
      createInterface({ input: from }).on('line', (line) => {
        output.write(line.startsWith('{"level"') ? `${line}\n` : `broker-${nodeId} | ${line}\n`);
      });
    }
  }
}

function send(child: ChildProcess, command: MemberCommand): void {
  // Sending fails if the process has just exited, which the listener of `onEnded` deals with.
  // A child that found no free descriptors has no channel.
  child.send?.(command, () => undefined);
}
