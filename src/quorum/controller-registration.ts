/**
 * Keeps this controller registered with the active controller (KIP-919). It retries until the metadata image contains
 * this process's registration, and gives up if another process with the same node id replaces that registration.
 */
import type { Timer, TimerHandle } from '../base/clock.ts';
import type { Logger } from '../base/logger.ts';
import type { ControllerRegistration } from '../controller/broker-control.ts';
import type { ControlFailure } from '../controller/control-record.ts';
import { allows, METADATA_VERSION } from '../metadata/features.ts';
import type { MetadataImage } from '../metadata/metadata-image.ts';

export interface ControllerRegistrationOptions {
  readonly registration: ControllerRegistration;
  readonly image: () => MetadataImage;
  /** Sends the registration to the active controller. Rejects if there is none or it is unreachable. */
  readonly send: (registration: ControllerRegistration) => Promise<ControlFailure>;
  readonly timer: Timer;
  readonly logger: Logger;
}

const RETRY_MS = 100;

export class ControllerRegistrations {
  readonly #options: ControllerRegistrationOptions;
  #retry: TimerHandle | null = null;
  #sending = false;
  #wasRegistered = false;
  #started = false;
  #stopped = false;

  constructor(options: ControllerRegistrationOptions) {
    this.#options = options;
  }

  get registration(): ControllerRegistration {
    return this.#options.registration;
  }

  start(): void {
    this.#started = true;
    this.check();
  }

  /** Call this when the metadata image or the quorum leader has changed. */
  check(): void {
    if (!this.#started || this.#stopped || this.#sending || this.#retry !== null || this.#isRegistered()) return;
    const { send, registration, image, logger } = this.#options;
    if (!allows.controllerRegistration(image().features.get(METADATA_VERSION) ?? 0)) return;
    // A controller that is unregistered while it runs registers again, as in Apache Kafka.
    if (!image().controllers.has(registration.controllerId)) this.#wasRegistered = false;
    if (this.#wasRegistered) {
      // Another controller has replaced this controller's registration. Stop here, because otherwise the two would keep
      // replacing each other's registration forever.
      this.#stopped = true;
      logger.error(
        `another controller has registered with node.id ${registration.controllerId}: ` +
          'each node needs a unique node.id, so stop one of the two',
      );
      return;
    }
    this.#sending = true;
    send(registration)
      .then(
        ({ error, message }) => {
          if (error !== 'NONE') logger.debug('controller registration was rejected', { error, message });
        },
        (error: unknown) => logger.debug('controller registration request failed; retrying', { error: String(error) }),
      )
      .finally(() => {
        this.#sending = false;
        this.#checkLater();
      });
  }

  stop(): void {
    this.#stopped = true;
    this.#retry?.cancel();
  }

  #isRegistered(): boolean {
    const { registration, image } = this.#options;
    const isRegistered =
      image().controllers.get(registration.controllerId)?.incarnationId === registration.incarnationId;
    if (isRegistered) this.#wasRegistered = true;
    return isRegistered;
  }

  #checkLater(): void {
    if (this.#stopped || this.#isRegistered()) return;
    this.#retry = this.#options.timer.schedule(RETRY_MS, () => {
      this.#retry = null;
      this.check();
    });
  }
}
