/**
 * Defines the record that a CLI process publishes about its broker or cluster. `ottla status` and `ottla stop` use
 * these records to select a running instance.
 */
import { readlinkSync, realpathSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { isSamePath } from '../base/same-path.ts';
import { systemRandom } from '../base/system.ts';
import { version } from '../base/version.ts';
import { usesTls } from '../config/listener-protocols.ts';
import { attempt } from '../io/process-identity.ts';
import { type FoundRecord, findRecords, type OwnRecord, publishRecord } from '../io/process-records.ts';

export const DEFAULT_DATA_DIR = './data';
const RECORD_FORMAT = 1;
const LOOPBACKS = ['localhost', '127.0.0.1', '::1'];
/** The bundle's name has a hash of its content, which distinguishes two tarballs with the same version. */
export const BUILD = basename(import.meta.filename);

export interface Address {
  readonly host: string;
  readonly port: number;
}

export interface BrokerFacts {
  readonly nodeId: number;
  /** Null while the supervisor waits to restart the broker. */
  readonly pid: number | null;
  /** Null until the broker has started for the first time. */
  readonly bootstrapServers: string | null;
  /** Present while a broker of a cluster is killed, paused or isolated on request. */
  readonly disruption?: 'down' | 'paused' | 'isolated';
}

/** One broker, or a cluster under its supervisor. */
export interface InstanceFacts {
  readonly state: 'starting' | 'serving' | 'stopping';
  /** The listening addresses. During startup, these are the configured addresses. */
  readonly listening: readonly Address[];
  /** The advertised addresses. The list is empty if each client is given the address that it connected to. */
  readonly advertised: readonly string[];
  /** The protocol of the bootstrap address. */
  readonly securityProtocol: string;
  /** See `securityFeatures`. It is present once the instance serves. */
  readonly securityFeatures?: readonly string[];
  /** The certificate of the CA that `--tls` generated, which the same user's client commands trust. */
  readonly caCertificate?: string | null;
  readonly clusterId: string | null;
  /** The `process.roles` of a single node. */
  readonly processRoles?: readonly string[];
  /** Empty for an ephemeral broker. */
  readonly dataDirectories: readonly string[];
  readonly brokers: readonly BrokerFacts[];
  /** See `optionsDigest`. */
  readonly optionsDigest: string;
}

interface Published extends InstanceFacts {
  readonly format: typeof RECORD_FORMAT;
  readonly version: string;
  readonly build: string;
  readonly workingDirectory: string;
  /** The process's network namespace. The ports in this record are meaningful only inside that namespace. */
  readonly networkNamespace: string | null;
}

export interface Instance extends Published, Omit<FoundRecord, 'content'> {}

/**
 * Publishes this process's state. Only the CLI publishes such a record, so `ottla stop` never signals a program that
 * embeds a broker.
 */
export class InstanceRecord {
  readonly #record: OwnRecord | null;
  #published: Published;

  constructor(
    facts: Pick<InstanceFacts, 'listening' | 'dataDirectories' | 'processRoles' | 'securityProtocol' | 'optionsDigest'>,
  ) {
    this.#published = {
      format: RECORD_FORMAT,
      version,
      build: BUILD,
      workingDirectory: realPath('.'),
      networkNamespace: networkNamespace(),
      state: 'starting',
      listening: facts.listening.map(({ host, port }) => ({ host, port })),
      advertised: [],
      securityProtocol: facts.securityProtocol,
      clusterId: null,
      ...(facts.processRoles && { processRoles: facts.processRoles }),
      dataDirectories: facts.dataDirectories.map(realPath),
      brokers: [],
      optionsDigest: facts.optionsDigest,
    };
    this.#record = publishRecord(this.#published, systemRandom);
  }

  get facts(): InstanceFacts {
    return this.#published;
  }

  /** False if `ottla status` and `ottla stop` cannot find this process. */
  get isPublished(): boolean {
    return this.#record !== null;
  }

  update(changes: Partial<Omit<InstanceFacts, 'dataDirectories'>>): void {
    const state = this.#published.state === 'stopping' ? 'stopping' : (changes.state ?? this.#published.state);
    this.#published = { ...this.#published, ...changes, state };
    this.#record?.update(this.#published);
  }
}

/** Only the instances that `matches` selects are probed. `isQuick` is that of `RecordSearch`. */
export async function runningInstances(
  matches: (instance: Instance) => boolean = () => true,
  { isQuick = false } = {},
): Promise<Instance[]> {
  const instanceOf = ({ content, ...owner }: FoundRecord): Instance => ({ ...(content as Published), ...owner });
  const isWanted = (record: FoundRecord): boolean =>
    (record.content as Published | null)?.format === RECORD_FORMAT && matches(instanceOf(record));
  return (await findRecords({ matches: isWanted, isQuick })).map(instanceOf);
}

export type Selector =
  | { readonly kind: 'default' }
  | { readonly kind: 'dataDir'; readonly path: string }
  /** A null host matches any. */
  | { readonly kind: 'address'; readonly host: string | null; readonly port: number };

export function isSelected(instance: Instance, selector: Selector): boolean {
  switch (selector.kind) {
    case 'default':
      return wasStartedHere(instance) || isSelected(instance, { kind: 'dataDir', path: DEFAULT_DATA_DIR });
    case 'dataDir':
      return instance.dataDirectories.some((directory) =>
        attempt(() => isSamePath(directory, realPath(selector.path))),
      );
    case 'address':
      return (
        sharesNetwork(instance) &&
        instance.listening.some(({ host, port }) => port === selector.port && accepts(host, selector.host))
      );
  }
}

export function wasStartedHere({ workingDirectory }: Instance): boolean {
  // Neither path can be resolved if the working directory was deleted.
  return attempt(() => isSamePath(workingDirectory, realPath('.'))) === true;
}

export function disruptionOn({ brokers, listening }: Instance, port: number): BrokerFacts['disruption'] {
  return brokers[listening.findIndex((each) => each.port === port)]?.disruption;
}

export function expectsTls({ securityProtocol = 'PLAINTEXT' }: InstanceFacts): boolean {
  return usesTls(securityProtocol);
}

export function sharesNetwork(instance: Instance): boolean {
  return instance.networkNamespace === networkNamespace();
}

/**
 * Whether a broker that listens on `listening` is reachable at the host `wanted`. A wildcard address matches only this
 * machine's addresses, so that the same port on another machine does not select a local broker.
 */
function accepts(listening: string, wanted: string | null): boolean {
  if (wanted === null || wanted === listening) return true;
  if (['', '*', '0.0.0.0', '::'].includes(listening)) return isThisMachine(wanted);
  return [listening, wanted].includes('localhost') && [listening, wanted].every((host) => LOOPBACKS.includes(host));
}

export function isThisMachine(host: string): boolean {
  if (LOOPBACKS.includes(host)) return true;
  const { hostname, networkInterfaces } = process.getBuiltinModule('node:os');
  const addresses = Object.values(attempt(networkInterfaces) ?? {}).flatMap((list = []) =>
    list.map(({ address }) => address),
  );
  return ['0.0.0.0', '::', hostname(), ...addresses].includes(host);
}

/** Splits the first `host:port` of a comma-separated list. */
export function firstAddress(addresses: string): Address {
  const [first = ''] = addresses.split(',');
  const colon = first.lastIndexOf(':');
  return { host: first.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(first.slice(colon + 1)) };
}

/**
 * Resolves symbolic links, short names and the case of names. If the path does not exist, its longest existing prefix is
 * resolved.
 */
function realPath(path: string): string {
  try {
    return realpathSync.native(path);
  } catch {
    try {
      const absolute = resolve(path);
      return absolute === dirname(absolute) ? absolute : join(realPath(dirname(absolute)), basename(absolute));
    } catch {
      // The working directory was deleted.
      return path;
    }
  }
}

function networkNamespace(): string | null {
  try {
    return readlinkSync('/proc/self/ns/net');
  } catch {
    return null;
  }
}
