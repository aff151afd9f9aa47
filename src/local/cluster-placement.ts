/** Opens a cluster's directory and chooses its ports. */
import { nextIteration, systemRandom } from '../base/system.ts';
import { FreePorts } from '../net/free-ports.ts';
import { brokerPorts, ClusterDirectory, type ClusterDirectoryOptions } from './cluster-layout.ts';

export interface Placement {
  readonly directory: ClusterDirectory;
  /** Holds the reservations of the cluster's ports. */
  readonly freePorts: FreePorts;
  readonly ports: readonly number[];
  /** Empty if the schema registry has no port of its own. */
  readonly registryPorts: readonly number[];
}

interface FirstPorts {
  /** `free` picks the ports now, and 0 leaves them to the kernel. */
  readonly port: number | 'free';
  /** 0 picks free ports. */
  readonly registryPort: number | null;
}

/** Free ports are picked last, because the ports that a stopped cluster has stored appear to be free too. */
export async function placeCluster(
  { port, registryPort }: FirstPorts,
  options: Omit<ClusterDirectoryOptions, 'freePorts' | 'random'>,
): Promise<Placement> {
  const { brokers } = options;
  const wanted = brokerPorts(port === 'free' ? 0 : port, brokers);
  const wantedByRegistry = registryPort === null ? [] : brokerPorts(registryPort, brokers);
  const freePorts = new FreePorts(systemRandom);
  const take = (count: number, except: readonly number[]): Promise<number[]> =>
    freePorts.take(count, [...wanted, ...wantedByRegistry, ...except]);
  let directory: ClusterDirectory | undefined;
  try {
    directory = await ClusterDirectory.open({ ...options, freePorts: take, random: systemRandom });
    const stored = directory.layout.controllers.map((controller) => controller.port);
    await freePorts.retake(stored, [...wanted, ...wantedByRegistry, ...stored]);
    const ports = port === 'free' ? await take(brokers, stored) : wanted;
    const registryPorts = registryPort === 0 ? await take(brokers, stored) : wantedByRegistry;
    if (brokers > 1) await freePorts.assertReachable(nextIteration);
    return { directory, freePorts, ports, registryPorts };
  } catch (error) {
    directory?.close();
    directory?.undoFirstStart();
    freePorts.release();
    throw error;
  }
}
