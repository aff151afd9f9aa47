/**
 * A broker's life at the controller (KIP-631), by heartbeats:
 *
 *     register --(epoch)--> fenced --ready()--> serving --shutDown()--> in controlled shutdown --> fenced, may stop
 *
 * Heartbeats go out every `broker.heartbeat.interval.ms`, to whichever controller is active; one that is silent for
 * `broker.session.timeout.ms` is fenced by the controller until its next heartbeat. What cannot be answered now is asked again.
 */
import type { Clock, Timer, TimerHandle } from '../base/clock.ts';
import { errorMessage } from '../base/error-text.ts';
import type { BrokerEpoch, Offset } from '../base/flavor.ts';
import type { Logger } from '../base/logger.ts';
import { sleep } from '../base/sleep.ts';
import type { Uuid } from '../base/uuid.ts';
import type { BrokerRegistration } from '../controller/broker-control.ts';
import type { BrokerHeartbeatReply } from '../controller/commands.ts';
import { notRegisteredError, RegistrationError, type RegistrationTime } from '../controller/registration-error.ts';
import type { ErrorName } from '../wire/errors.ts';
import type { ControllerChannel } from './controller-channel.ts';

export interface BrokerLifecycleOptions {
  readonly channel: Pick<ControllerChannel, 'registerBroker' | 'brokerHeartbeat'>;
  readonly registration: BrokerRegistration;
  /** Of this broker's image, inclusive. */
  readonly metadataOffset: () => Offset;
  /** In this broker's image no other one could take its partitions over. */
  readonly isLast: () => boolean;
  /** `broker.heartbeat.interval.ms` */
  readonly heartbeatIntervalMs: number;
  readonly registrationTime: RegistrationTime;
  readonly clock: Clock;
  readonly timer: Timer;
  readonly logger: Logger;
}

const RETRY_MS = 100;
/** How soon a heartbeat follows one that did not yet bring what is waited for. */
const EAGER_INTERVAL_MS = 10;
const SHUTDOWN_TIMEOUT_MS = 5_000;
/** The same for the last one: of a cluster that stops as a whole, its controllers may be gone. */
const LAST_SHUTDOWN_TIMEOUT_MS = 500;

/** Waiting does not help. */
const finalRefusals: ReadonlySet<ErrorName> = new Set<ErrorName>([
  'INCONSISTENT_CLUSTER_ID',
  'INVALID_REGISTRATION',
  'UNSUPPORTED_VERSION',
]);

/** The answer of another node has the name alone. */
const explanations: ReadonlyMap<ErrorName, string> = new Map<ErrorName, string>([
  [
    'DUPLICATE_BROKER_REGISTRATION',
    'another broker is registered with this node.id. If that is the previous run of this one, it ends by itself when its session ' +
      'does; otherwise give each broker a node.id of its own',
  ],
  [
    'INCONSISTENT_CLUSTER_ID',
    'the controllers belong to another cluster than the one that this broker was formatted for',
  ],
]);

export class BrokerLifecycle {
  readonly #options: BrokerLifecycleOptions;
  #brokerEpoch: BrokerEpoch = -1;
  #wantFence = true;
  #wantShutDown = false;
  #cordonedLogDirs: readonly Uuid[] | null = null;
  #timer: TimerHandle | null = null;
  #stopped = false;
  #isRegisteringAgain = false;
  #shuttingDown: Promise<void> | null = null;

  constructor(options: BrokerLifecycleOptions) {
    this.#options = options;
  }

  /** -1 before it is registered. */
  get brokerEpoch(): BrokerEpoch {
    return this.#brokerEpoch;
  }

  get isStopping(): boolean {
    return this.#wantShutDown;
  }

  /** Rejects with RegistrationError when the controller refuses, or none has answered in time. */
  async register(): Promise<void> {
    const { channel, registration, registrationTime, clock, logger } = this.#options;
    let reason = 'no controller is active';
    while (clock.monotonicMs() < registrationTime.untilMs && !this.#stopped) {
      try {
        // In this process there was no run of the broker before: its directories are locked.
        const registered = await channel.registerBroker(registration, { replaces: true });
        if (!('error' in registered)) {
          this.#brokerEpoch = registered.brokerEpoch;
          return;
        }
        const explanation = explanations.get(registered.error) ?? registered.message;
        const text = explanation === null ? registered.error : `${registered.error}: ${explanation}`;
        if (finalRefusals.has(registered.error)) throw new RegistrationError(text);
        if (reason !== text) logger.info('the broker is not registered yet', { reason: text });
        reason = text;
      } catch (error) {
        if (error instanceof RegistrationError) throw error;
        reason = errorMessage(error);
      }
      await this.#wait(RETRY_MS);
    }
    throw notRegisteredError(registrationTime, reason);
  }

  /** The controllers can keep more of a broker than when this one was registered. Its epoch and its state stay what they are. */
  async registerAgain(): Promise<void> {
    if (this.#isRegisteringAgain) return;
    this.#isRegisteringAgain = true;
    const { channel, registration, logger } = this.#options;
    while (!this.#stopped) {
      try {
        const registered = await channel.registerBroker(registration, { replaces: true });
        if ('error' in registered) logger.warn('the broker could not be registered again', registered);
        break;
      } catch (error) {
        logger.debug('a registration was not answered', { error: String(error) });
      }
      await this.#wait(RETRY_MS);
    }
    this.#isRegisteringAgain = false;
  }

  /** The broker can lead. Resolves when it may, with the controller's word for it. */
  async ready(cordonedLogDirs: readonly Uuid[]): Promise<void> {
    this.#wantFence = false;
    this.#cordonedLogDirs = cordonedLogDirs;
    for (;;) {
      const reply = await this.#heartbeat();
      if (this.#stopped) return;
      if (reply !== null && !reply.isFenced) break;
      await this.#wait(reply === null ? RETRY_MS : EAGER_INTERVAL_MS);
    }
    // Later changes of cordoned directories are told by `DirectoryReports`.
    this.#cordonedLogDirs = null;
    this.#beatLater();
  }

  /** Resolves when the broker's partitions are with others, or there are no others to be found in time. Harmless when called again. */
  shutDown(): Promise<void> {
    this.#shuttingDown ??= this.#shutDown();
    return this.#shuttingDown;
  }

  async #shutDown(): Promise<void> {
    this.#wantShutDown = true;
    const isLetGo = await Promise.race([this.#untilLetGo(), this.#untilAbandoned()]);
    if (!isLetGo && !this.#stopped) {
      this.#options.logger.warn('controlled shutdown timed out; stopping anyway');
    }
    this.close();
  }

  async #untilLetGo(): Promise<true> {
    while (!this.#stopped) {
      const reply = await this.#heartbeat();
      if (reply?.shouldShutDown === true) break;
      await this.#wait(reply === null ? RETRY_MS : EAGER_INTERVAL_MS);
    }
    return true;
  }

  /** A heartbeat may have no answer for long: the controller that has it waits for others to commit what it changes. */
  async #untilAbandoned(): Promise<false> {
    const { clock, isLast } = this.#options;
    const untilMs = clock.monotonicMs() + SHUTDOWN_TIMEOUT_MS;
    let lastUntilMs = Number.POSITIVE_INFINITY;
    while (!this.#stopped && clock.monotonicMs() < Math.min(untilMs, lastUntilMs)) {
      if (!isLast()) lastUntilMs = Number.POSITIVE_INFINITY;
      else lastUntilMs = Math.min(lastUntilMs, clock.monotonicMs() + LAST_SHUTDOWN_TIMEOUT_MS);
      await this.#wait(RETRY_MS);
    }
    return false;
  }

  close(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }

  #beatLater(): void {
    if (this.#stopped) return;
    this.#timer = this.#options.timer.schedule(this.#options.heartbeatIntervalMs, () => {
      if (this.#wantShutDown) return;
      void this.#heartbeat().finally(() => this.#beatLater());
    });
  }

  /** Null: there was no answer, or none that counts. */
  async #heartbeat(): Promise<BrokerHeartbeatReply | null> {
    const { channel, registration, metadataOffset, logger } = this.#options;
    try {
      const reply = await channel.brokerHeartbeat({
        brokerId: registration.brokerId,
        brokerEpoch: this.#brokerEpoch,
        currentMetadataOffset: metadataOffset(),
        wantFence: this.#wantFence,
        wantShutDown: this.#wantShutDown,
        offlineLogDirs: [],
        cordonedLogDirs: this.#cordonedLogDirs,
      });
      if (!('error' in reply)) return reply;
      logger.warn('the controller refused a heartbeat', { error: reply.error, message: reply.message });
    } catch (error) {
      logger.debug('a heartbeat was not answered', { error: String(error) });
    }
    return null;
  }

  #wait(delayMs: number): Promise<void> {
    return sleep(this.#options.timer, delayMs);
  }
}
