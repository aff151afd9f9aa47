/** Finds the security and the data directories that a start asks for, and that a running broker does not have. */
import { authorizerSettings } from '../../config/definitions/authorizer-settings.ts';
import { listenerProtocols, usesSasl, usesTls } from '../../config/listener-protocols.ts';
import type { NodeConfig, NodeConfigSources } from '../../config/node-config.ts';
import { givenInEnvironment } from '../../config/sources/environment.ts';
import { givenInFile } from '../../config/sources/properties-file.ts';
import type { StartPlan } from './plan.ts';

export interface RunningOptions {
  /** The protocol of the bootstrap address. */
  readonly securityProtocol: string;
  /** See `securityFeatures`. It is absent if the broker's build does not report it. */
  readonly securityFeatures?: readonly string[];
  hasDirectory(path: string): boolean;
}

export interface WantedOptions {
  readonly plan: StartPlan;
  readonly sources: NodeConfigSources;
  /** The settings without the security flags. Null for a cluster, and if they are valid only with those flags. */
  readonly node: (Pick<NodeConfig, 'logDirs'> & { readonly securityProtocol: string }) | null;
}

/** Names the kinds of protection that a start turns on, through flags or settings. It omits users and secrets. */
export function securityFeatures(plan: StartPlan, sources: NodeConfigSources): string[] {
  const { security } = plan;
  const settings = givenSettings(plan, sources);
  const protocols = [...listenerProtocols(settings).values()];
  const requiresCertificate = ([name, text]: [string, string]): boolean =>
    name.endsWith('ssl.client.auth') && text.trim().toLowerCase() === 'required';
  return namesOf({
    TLS: security.tls || protocols.some(usesTls),
    'a login': security.users.length > 0 || protocols.some(usesSasl),
    'client certificates': [...settings].some(requiresCertificate),
    Kerberos: security.kerberos,
    'AWS IAM': security.awsIam,
    OIDC: security.oidc,
    ACLs: security.acl || authorizerSettings(settings).enforcesAcls,
  });
}

/** Returns a name for each thing that is missing. A directory counts only if the user has named it. */
export function unmetOptions({ plan, sources, node }: WantedOptions, running: RunningOptions): string[] {
  // Another listener's protection does not help the clients of the bootstrap address.
  const [wanted, actual] = [node?.securityProtocol ?? 'PLAINTEXT', running.securityProtocol];
  const onBootstrap = namesOf({
    TLS: (plan.security.tls || usesTls(wanted)) && !usesTls(actual),
    'a login': (plan.security.users.length > 0 || usesSasl(wanted)) && !usesSasl(actual),
  });
  const features = securityFeatures(plan, sources).filter((name) => running.securityFeatures?.includes(name) === false);

  const settings = givenSettings(plan, sources);
  const flagged = plan.dataDir === undefined ? [] : [plan.dataDir];
  const isNamed = flagged.length > 0 || settings.has('log.dirs') || settings.has('log.dir');
  const named = isNamed && !plan.ephemeral ? (node?.logDirs ?? flagged) : [];
  const directories = named.filter((path) => !running.hasDirectory(path)).map((path) => `the data directory ${path}`);
  return [...new Set([...onBootstrap, ...features]), ...directories];
}

function givenSettings(plan: StartPlan, { file, environment = {} }: NodeConfigSources): Map<string, string> {
  const given = [...(file ? givenInFile(file) : []), ...givenInEnvironment(environment)];
  return new Map([...given.map(([name, { text }]) => [name, text] as const), ...plan.settings]);
}

function namesOf(conditions: Readonly<Record<string, boolean>>): string[] {
  return Object.keys(conditions).filter((name) => conditions[name]);
}
