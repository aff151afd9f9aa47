/**
 * Prepares requests and responses for logging. Long lists are truncated, and secret configs are hidden. The contents of
 * byte fields are never shown. These fields include records, SASL messages, salted passwords, token HMACs and the
 * contents of an Envelope.
 */
import { findKey, isSensitive } from '../../config/config-key.ts';
import { configResourceType } from '../../config/config-resource.ts';
import { configTables } from '../../config/config-validator.ts';

const ELEMENTS_MAX = 100;
const TEXT_LENGTH_MAX = 1000;
/** The placeholder that Kafka shows for a secret value. */
const HIDDEN = '[hidden]';

type Loggable = string | number | boolean | null | readonly Loggable[] | LoggableObject;
type LoggableObject = { readonly [name: string]: Loggable };

/** Converts a request or a response to plain JSON. */
export function loggableMessage(apiName: string, message: unknown): Loggable {
  const shown = loggable(message);
  if (!isObject(shown)) return shown;
  switch (apiName) {
    case 'AlterConfigs':
    case 'IncrementalAlterConfigs':
      return withoutSecretConfigs(shown, 'resources');
    case 'CreateTopics':
      return withoutSecretConfigs(shown, 'topics');
    case 'SaslAuthenticate':
      // Even the size is hidden, because the size of a SASL/PLAIN message would reveal the length of the password.
      return { ...shown, authBytes: HIDDEN };
    default:
      return shown;
  }
}

function loggable(value: unknown): Loggable {
  if (typeof value === 'string') {
    return value.length <= TEXT_LENGTH_MAX ? value : `${value.slice(0, TEXT_LENGTH_MAX)}…`;
  }
  if (typeof value === 'number' || typeof value === 'boolean') return value;
  if (value === null || typeof value !== 'object') return null;
  if (value instanceof Uint8Array) return `${value.length} bytes`;
  if (Array.isArray(value)) {
    const shown = value.slice(0, ELEMENTS_MAX).map(loggable);
    return value.length <= ELEMENTS_MAX ? shown : [...shown, `${value.length - ELEMENTS_MAX} more`];
  }
  return Object.fromEntries(
    Object.entries(value)
      .filter(([, field]) => field !== undefined)
      .map(([name, field]) => [name, loggable(field)]),
  );
}

/** Hides the values of password configs, and of unknown configs, which may be passwords. */
function withoutSecretConfigs(message: LoggableObject, field: 'resources' | 'topics'): Loggable {
  const resources = message[field];
  if (!Array.isArray(resources)) return message;
  return {
    ...message,
    [field]: resources.map((resource: Loggable) => {
      if (!isObject(resource) || !Array.isArray(resource['configs'])) return resource;
      const type = field === 'topics' ? configResourceType.TOPIC : resource['resourceType'];
      return {
        ...resource,
        configs: resource['configs'].map((config: Loggable) =>
          isObject(config) && isSecret(type, config['name']) ? { ...config, value: HIDDEN } : config,
        ),
      };
    }),
  };
}

function isSecret(resourceType: Loggable | undefined, name: Loggable | undefined): boolean {
  switch (resourceType) {
    case configResourceType.BROKER_LOGGER:
      return false;
    case configResourceType.TOPIC:
      return isSensitive(findKey(configTables.topic, String(name)));
    case configResourceType.GROUP:
      return isSensitive(findKey(configTables.group, String(name)));
    case configResourceType.CLIENT_METRICS:
      return isSensitive(findKey(configTables['client-metrics'], String(name)));
    default:
      return isSensitive(findKey(configTables.broker, String(name)));
  }
}

function isObject(value: Loggable): value is LoggableObject {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
