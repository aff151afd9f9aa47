/** Starts a standalone registry from settings that the container image has taken from its variables. */
import { type ClientProperties, loadClientProperties } from '../client/connection/client-properties.ts';
import type { ClientSettings } from '../client/connection/client-settings.ts';
import { findBrokers } from '../zookeeper/find-brokers.ts';
import { exitingOnStop } from './exit-promptly.ts';
import type { ServeOptions } from './serve-options.ts';
import { serveRegistry } from './serve-registry.ts';

export interface ContainerStart {
  readonly brokers: { readonly bootstrap: string } | { readonly zookeeper: string };
  readonly settings: ClientSettings;
  /** What messages call the settings. */
  readonly settingsName: string;
  readonly options: ServeOptions;
  readonly onServing: () => void;
}

const ZOOKEEPER_WAIT_MS = 300_000;

/** Rejects with an error whose message is for the user. */
export async function startInContainer(start: ContainerStart): Promise<void> {
  const properties = await exitingOnStop(propertiesOf(start));
  await serveRegistry(properties, start.options, start.onServing);
}

async function propertiesOf({ brokers, settings, settingsName }: ContainerStart): Promise<ClientProperties> {
  const search = {
    waitMs: ZOOKEEPER_WAIT_MS,
    securityProtocol: settings.get('security.protocol')?.toUpperCase(),
    alternative: "Set SCHEMA_REGISTRY_KAFKASTORE_BOOTSTRAP_SERVERS to a broker's address instead.",
  };
  const bootstrap = 'bootstrap' in brokers ? brokers.bootstrap : await findBrokers(brokers.zookeeper, search);
  const connection = { bootstrap: null, security: {}, propertiesFile: settingsName, isFromVariables: true };
  return loadClientProperties(
    { ...connection, settings: new Map([...settings, ['bootstrap.servers', bootstrap]]) },
    {},
  );
}
