/** Builds a node's configuration from a plan, the environment and the properties file. */
import { isAbsolute } from 'node:path';
import { ConfigError } from '../../config/config-key.ts';
import { formatEndpoint } from '../../config/listeners.ts';
import type { NodeConfig, NodeConfigSources } from '../../config/node-config.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { PROPERTIES_BYTES_MAX, type PropertiesFile } from '../../config/sources/properties-file.ts';
import { readLimited } from '../../io/limited-read.ts';
import { providerAccess } from '../../io/regular-file.ts';
import { loadConfig } from '../../node/settings/load-config.ts';
import { isFormatted } from '../formatted-directory.ts';
import { LocalSecurity, placeOfNode } from '../local-security.ts';
import { OPTION_ROWS } from './option-table.ts';
import type { StartPlan } from './plan.ts';

const ADVERTISED = 'advertised.listeners';

export interface PlanConfig {
  /** For a cluster, this is what all its brokers have in common. */
  readonly config: NodeConfig;
  readonly security: LocalSecurity;
  /** The sources of `config`. A properties file may be a pipe, which can be read only once. */
  readonly sources: NodeConfigSources;
}

/** Rejects with ConfigError or StartError. */
export async function loadPlanConfig(plan: StartPlan): Promise<PlanConfig> {
  const sources = sourcesOf(plan);
  const security = await LocalSecurity.prepare(plan.security, () => placeOfNode(sources, plan.ephemeral));
  const config = await security.closingOnFailure(async () => loadConfig({ ...sources, securityFlags: security.flags }));
  return { config, security, sources };
}

export function sourcesOf(plan: StartPlan): NodeConfigSources {
  const { host = null, port = null, advertise = null, cluster } = plan;
  const { syntax, isStandalone = false } = plan.frontEnd;
  const flags = new Map<string, string>();
  if (syntax === 'options' && host !== null)
    flags.set('listeners', `PLAINTEXT://${formatEndpoint({ host, port: port ?? DEFAULT_PORT })}`);
  for (const [name, { overrules }] of OPTION_ROWS) {
    if (overrules && plan[name] !== undefined) flags.set(overrules, String(plan[name]));
  }
  // `--advertise` yields to an override, but must replace the client listener's address in the project file's list.
  const overrides = new Map(plan.settings);
  const inFile = plan.file?.options.config?.[ADVERTISED];
  if (advertise && inFile === plan.config?.[ADVERTISED] && overrides.delete(ADVERTISED))
    flags.set(ADVERTISED, String(inFile));
  return {
    file: plan.propertiesFile === undefined ? null : readPropertiesFile(plan.propertiesFile),
    // A copy is several times faster to enumerate.
    environment: isStandalone ? { ...process.env } : {},
    flags,
    listenerFlags: syntax === 'flags' ? { host, port, advertise } : {},
    overrides,
    found: plan.found,
    isStandalone,
    hasDefaultHost: plan.hasDefaultHost,
    providerAccess,
    isFormatted: plan.ephemeral ? undefined : isFormatted,
    ...(cluster && { clusterSize: cluster.count }),
  };
}

export function readPropertiesFile(path: string): PropertiesFile {
  try {
    return { path, bytes: readLimited(path, PROPERTIES_BYTES_MAX) };
  } catch (error) {
    throw new ConfigError(`cannot read ${path}: ${readProblem(error)}`);
  }
}

function readProblem(error: unknown): string {
  const { code, message, limit, path = '' } = error as NodeJS.ErrnoException & { limit?: string };
  if (code === 'ENOENT') return `there is no such file${isAbsolute(path) ? '' : ` in ${process.cwd()}`}`;
  return code === 'EFBIG' ? `it is larger than the limit of ${limit} (EFBIG)` : message;
}
