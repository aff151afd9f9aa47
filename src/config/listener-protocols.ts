/** Reads the listeners' security protocols from settings that have not been validated yet. */
import { elementsOf } from './config-value.ts';
import { splitListener } from './listeners.ts';

type Settings = ReadonlyMap<string, string>;

export function controllerNamesOf(settings: Settings): string[] {
  return elementsOf(settings.get('controller.listener.names') ?? '').map((name) => name.toUpperCase());
}

/** Returns the protocol of each listener that the node opens or connects to. Validation reports malformed entries. */
export function listenerProtocols(settings: Settings): Map<string, string> {
  const mapped = new Map(
    elementsOf(settings.get('listener.security.protocol.map') ?? '').map((entry) => {
      const [name = '', protocol = ''] = entry.toUpperCase().split(':');
      return [name.trim(), protocol.trim()];
    }),
  );
  const names = elementsOf(settings.get('listeners') ?? 'PLAINTEXT://:9092').flatMap(
    (entry) => splitListener(entry)?.name ?? [],
  );
  return new Map(
    [...names, ...controllerNamesOf(settings)].map((name) => [
      name,
      mapped.get(name) ?? (/^(SSL|SASL_SSL|SASL_PLAINTEXT)$/.test(name) ? name : 'PLAINTEXT'),
    ]),
  );
}

export function usesTls(protocol: string): boolean {
  return protocol.endsWith('SSL');
}

export function usesSasl(protocol: string): boolean {
  return protocol.startsWith('SASL_');
}
