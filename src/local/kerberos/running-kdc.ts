/** The test KDC together with its port, which tests can close and open again. */
import { errorMessage } from '../../base/error-text.ts';
import { systemClock, systemRandom, systemTimer } from '../../base/system.ts';
import type { Login } from '../../config/sources/login-module-text.ts';
import { FreePorts, KDC_PORTS } from '../../net/free-ports.ts';
import { KDC_HOST, KdcServer } from '../../net/kdc-server.ts';
import { DEFAULT_KDC_SETTINGS, KDC_REQUEST_BYTES_MAX, Kdc, type KdcSettings } from '../../security/kerberos/kdc.ts';
import type { KdcControl } from '../../toolkit/control-api/kdc/kdc-control.ts';
import { TestkitError } from '../../toolkit/public/errors.ts';
import type { KdcChange, KdcStatus } from '../../toolkit/public/kerberos.ts';

export const REALM = 'OTTLA.TEST';
export const SERVICE_NAME = 'kafka';

const CONNECTIONS_MAX = 256;
const IDLE_MS_MAX = 30_000;

export interface RunningKdcOptions {
  readonly secret: Buffer;
  readonly users: readonly Login[];
  readonly hosts: readonly string[];
  /** The port of the previous start, which is used again if it is free. */
  readonly previousPort: number | null;
}

export class RunningKdc implements KdcControl {
  onRefusal: (cause: string) => void = () => undefined;
  /** Called when the settings change and at every reset, but not for an outage, which tickets must outlive. */
  onTicketsOutdated: (hasChangedSettings: boolean) => void = () => undefined;
  readonly kdc: Kdc;
  readonly #freePorts = new FreePorts(systemRandom, KDC_PORTS);
  #port = 0;
  #server: KdcServer | null = null;
  #isClosed = false;
  #lastChange: Promise<unknown> = Promise.resolve();

  private constructor(kdc: Kdc) {
    this.kdc = kdc;
  }

  static async start({ previousPort, ...options }: RunningKdcOptions): Promise<RunningKdc> {
    const running: RunningKdc = new RunningKdc(
      await Kdc.create({
        ...options,
        realm: REALM,
        serviceName: SERVICE_NAME,
        clock: systemClock,
        random: systemRandom,
        onRefusal: (cause) => running.onRefusal(cause),
      }),
    );
    try {
      const isKept = previousPort !== null && (await running.#freePorts.reserve(previousPort));
      running.#port = isKept ? previousPort : (await running.#freePorts.take(1))[0]!;
      await running.#listen();
    } catch (error) {
      await running.close();
      throw error;
    }
    return running;
  }

  get port(): number {
    return this.#port;
  }

  get address(): string {
    return `${KDC_HOST}:${this.#port}`;
  }

  /** Changes run one at a time. One that fails changes nothing. */
  change(change: KdcChange): Promise<KdcStatus> {
    const changed = this.#lastChange.then(() => this.#apply(change));
    this.#lastChange = changed.catch(() => undefined);
    return changed;
  }

  async reset(): Promise<void> {
    await this.change({ ...DEFAULT_KDC_SETTINGS, running: true });
    this.#reportOutdatedTickets(this.kdc.settings);
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    await this.#lastChange;
    await this.#stopListening();
    this.#freePorts.release();
  }

  async #apply(change: KdcChange): Promise<KdcStatus> {
    if (this.#isClosed) throw new TestkitError('OTTLA_NOT_RUNNING', 'The KDC was stopped together with its brokers.');
    if (change.running === true) await this.#listen();
    const { settings } = this.kdc;
    const next = {
      ticketLifetimeMs: change.ticketLifetimeMs ?? settings.ticketLifetimeMs,
      renewLifetimeMs: change.renewLifetimeMs ?? settings.renewLifetimeMs,
      clockOffsetMs: change.clockOffsetMs ?? settings.clockOffsetMs,
    };
    if (!areSame(settings, next)) this.#reportOutdatedTickets(next);
    this.kdc.settings = next;
    if (change.running === false) await this.#stopListening();
    return { realm: REALM, kdcAddress: this.address, running: this.#server !== null, ...this.kdc.settings };
  }

  #reportOutdatedTickets(settings: KdcSettings): void {
    this.onTicketsOutdated(!areSame(settings, DEFAULT_KDC_SETTINGS));
  }

  async #listen(): Promise<void> {
    this.#server ??= await KdcServer.listen({
      port: this.#port,
      requestBytesMax: KDC_REQUEST_BYTES_MAX,
      connectionsMax: CONNECTIONS_MAX,
      idleMsMax: IDLE_MS_MAX,
      timer: systemTimer,
      handle: (request) => this.kdc.handle(request),
      onRefusal: (cause) => this.onRefusal(cause),
    }).catch((cause: unknown) => {
      const message = `The KDC cannot listen on ${this.address} (${errorMessage(cause)}). Free that port, and try again.`;
      throw new TestkitError('OTTLA_PORT_IN_USE', message, { cause });
    });
  }

  async #stopListening(): Promise<void> {
    await this.#server?.close();
    this.#server = null;
  }
}

function areSame(a: KdcSettings, b: KdcSettings): boolean {
  return (
    a.ticketLifetimeMs === b.ticketLifetimeMs &&
    a.renewLifetimeMs === b.renewLifetimeMs &&
    a.clockOffsetMs === b.clockOffsetMs
  );
}
