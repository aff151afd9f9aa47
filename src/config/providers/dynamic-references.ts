/**
 * Resolves references to config providers in dynamic broker configs, for one broker or for the cluster default. The
 * metadata log stores only the references, never the resolved values.
 */
import { ConfigError } from '../config-key.ts';
import type { ResolvedText } from './config-providers.ts';
import { ProvidedValues } from './provided-values.ts';

type Configs = ReadonlyMap<string, string>;
/** Throws ConfigError. */
export type Resolve = (name: string, written: string) => ResolvedText;

export interface ResolvedConfigs {
  readonly configs: Configs;
  readonly provided: ProvidedValues;
}

export interface Unresolved {
  readonly name: string;
  readonly reason: string;
}

/**
 * These settings cannot use config providers. The controller reads them directly from the metadata log, and would treat
 * a reference as the value itself.
 */
const READ_BY_THE_CONTROLLER = ['min.insync.replicas', 'unclean.leader.election.enable'];

export class DynamicReferences {
  /** The last successful resolution of each stored config that has references. */
  #last = new Map<string, ResolvedText & { readonly written: string }>();

  /**
   * Resolves stored configs, reading their files again. A config whose file has become unreadable keeps its previous
   * value, so that an unrelated change does not revert it. If it has no previous value, it is left out and added to
   * `unresolved`.
   */
  resolveStored(stored: Configs, resolve: Resolve, unresolved: Unresolved[]): ResolvedConfigs {
    const resolved = new Map<string, ResolvedText & { readonly written: string }>();
    for (const [name, written] of stored) {
      try {
        resolved.set(name, { ...resolve(name, written), written });
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const last = this.#last.get(name);
        if (last?.written === written) resolved.set(name, last);
        else unresolved.push({ name, reason: error.message });
      }
    }
    this.#last = new Map([...resolved].filter(([, { values }]) => values.length > 0));
    return collect([...resolved]);
  }
}

/** Resolves the configs of a request. Throws ConfigError. */
export function resolveRequested(configs: Configs, resolve: Resolve): ResolvedConfigs {
  const resolved = collect([...configs].map(([name, written]) => [name, resolve(name, written)]));
  const refused = READ_BY_THE_CONTROLLER.find((name) => resolved.provided.has(name));
  if (refused === undefined) return resolved;
  throw new ConfigError(`${refused} cannot use a config provider as a dynamic config. Write the value itself.`);
}

/** Returns the values from config providers that are in effect. A later layer overrides an earlier one. */
export function providedInEffect(layers: readonly ResolvedConfigs[]): ProvidedValues {
  return new ProvidedValues(
    layers.flatMap(({ provided }, index) =>
      [...provided.bySetting].filter(([name]) => !layers.slice(index + 1).some(({ configs }) => configs.has(name))),
    ),
  );
}

function collect(resolved: readonly (readonly [string, ResolvedText])[]): ResolvedConfigs {
  return {
    configs: new Map(resolved.map(([name, { text }]) => [name, text])),
    provided: new ProvidedValues(resolved.map(([name, { values }]) => [name, values])),
  };
}
