/** The variables through which a command finds its broker. */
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
): NodeJS.ProcessEnv {
  const { bootstrapServers, schemaRegistryUrl, httpUrl } = ready;
  const client = { ...ready.client, password: security.flags?.sasl?.users[0]?.password ?? null };
  const values: Record<string, unknown> = {
    bootstrapServers,
    ...firstAddress(bootstrapServers),
    schemaRegistryUrl,
    httpUrl,
    ...client,
    propertiesFile: security.client?.propertiesFile,
  };
  const mapped = Object.entries(templates).map(([name, template]) => [
    name,
    // `${NAME}` is left for the application to expand.
    template.replace(/(?<!\$)\{([a-z]\w*)\}/gi, (placeholder, key: string) => {
      if (Object.hasOwn(values, key)) return String(values[key] ?? '');
      const advice = suggestion(key, Object.keys(values));
      throw invalidOption(`The variable ${name} has the unknown placeholder ${placeholder}.${advice}`);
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
    ...Object.fromEntries(mapped),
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
