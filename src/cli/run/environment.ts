/** The variables through which a command finds its broker. */
import type { Login } from '../../config/sources/login-module-text.ts';
import { invalidOption } from '../../local/checked-options.ts';
import type { LocalSecurity } from '../../local/local-security.ts';
import { suggestion } from '../../toolkit/client/checked-input.ts';
import type { BrokerInfo } from '../../toolkit/control-api/remote/enclosing-broker.ts';
import { firstAddress } from '../running-brokers.ts';

/** An undefined value removes an inherited variable. Throws a StartError for an unknown placeholder. */
export function brokerVariables(
  ready: BrokerInfo,
  security: LocalSecurity,
  templates: Readonly<Record<string, string>>,
  pinnedRegion: string | null = null,
): NodeJS.ProcessEnv {
  const { bootstrapServers, schemaRegistryUrl, httpUrl } = ready;
  const client = { ...ready.client, password: security.flags?.sasl?.users[0]?.password ?? null };
  const oidcTokenUrl = security.oidcTokenUrl(bootstrapServers);
  const values: Record<string, unknown> = {
    bootstrapServers,
    ...firstAddress(bootstrapServers),
    schemaRegistryUrl,
    httpUrl,
    oidcTokenUrl,
    ...client,
    propertiesFile: security.client?.propertiesFile,
  };

  const mapped = Object.entries(templates).map(([name, template]) => [
    name,
    // `${NAME}` is left for the application to expand.
    template.replace(/(?<!\$)\{([a-z]\w*)\}/gi, (placeholder, key: string) => {
      if (Object.hasOwn(values, key)) return String(values[key] ?? '');
      const advice = suggestion(key, Object.keys(values));
      throw invalidOption(`The variable ${name} has the unknown placeholder ${placeholder}.${advice}`, `env/${name}`);
    }),
  ]);

  return {
    ...savedVariables(),
    KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
    KAFKA_BROKERS: bootstrapServers,
    SPRING_KAFKA_BOOTSTRAP_SERVERS: bootstrapServers,
    SCHEMA_REGISTRY_URL: schemaRegistryUrl ?? undefined,
    OTTLA_BOOTSTRAP: bootstrapServers,
    OTTLA_BROKER_INFO: JSON.stringify({ ...ready, client }),
    OTTLA_OIDC_TOKEN_URL: oidcTokenUrl ?? undefined,
    ...(security.flags?.awsIam && awsVariables(security.flags.sasl!.users[0]!, pinnedRegion)),
    ...Object.fromEntries(mapped),
  };
}

/** A profile or a session token would make an AWS SDK send the developer's real credentials. */
function awsVariables({ username, password }: Login, pinnedRegion: string | null): NodeJS.ProcessEnv {
  const region = process.env['AWS_REGION'] || process.env['AWS_DEFAULT_REGION'] || pinnedRegion || 'us-east-1';
  return {
    AWS_ACCESS_KEY_ID: username,
    AWS_SECRET_ACCESS_KEY: password,
    AWS_REGION: region,
    AWS_DEFAULT_REGION: region,
    AWS_SESSION_TOKEN: undefined,
    AWS_SECURITY_TOKEN: undefined,
    AWS_CREDENTIAL_EXPIRATION: undefined,
    AWS_PROFILE: undefined,
    AWS_DEFAULT_PROFILE: undefined,
  };
}

/** A launcher saves the variables that it changes for Ottla, such as NODE_OPTIONS. A blank one was not set. */
function savedVariables(): NodeJS.ProcessEnv {
  const restored: NodeJS.ProcessEnv = {};
  for (const [name, value] of Object.entries(process.env)) {
    const original = /^OTTLA_SAVED_(.+)/.exec(name)?.[1];
    if (original === undefined) continue;
    restored[name] = undefined;
    restored[original] = value?.trim() ? value : undefined;
  }
  return restored;
}
