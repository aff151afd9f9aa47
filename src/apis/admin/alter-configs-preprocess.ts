/**
 * Code shared by AlterConfigs and IncrementalAlterConfigs. The broker validates a request first, because only the
 * broker knows its own static configuration. The resources that pass go to the controller, and the results are returned
 * in request order.
 */
import { ConfigError } from '../../config/config-key.ts';
import { configResourceType } from '../../config/config-resource.ts';
import type { DynamicBrokerConfig } from '../../config/dynamic-broker-config.ts';
import { type ErrorName, errorCode } from '../../wire/errors.ts';
import { type Problem, parseNodeId } from './logger-levels.ts';

export interface ResourceName {
  readonly resourceType: number;
  readonly resourceName: string;
}

/** The controller's result for one resource. */
export interface AlterConfigsResult extends ResourceName {
  readonly error: ErrorName;
  readonly message: string | null;
}

export interface AlterConfigsResponses {
  responses: { errorCode: number; errorMessage: string | null; resourceType: number; resourceName: string }[];
}

interface NamedValue {
  readonly name: string;
  readonly value: string | null;
}

export function invalidRequest(message: string): Problem {
  return { error: 'INVALID_REQUEST', message };
}

/** Returns every occurrence of the resources that are listed more than once. All of them are rejected. */
export function repeatedResources(resources: readonly ResourceName[]): ReadonlySet<ResourceName> {
  const seen = new Map<string, ResourceName>();
  const repeated = new Set<ResourceName>();
  for (const resource of resources) {
    const id = `${resource.resourceType}:${resource.resourceName}`;
    const earlier = seen.get(id);
    if (earlier !== undefined) repeated.add(earlier).add(resource);
    seen.set(id, resource);
  }
  return repeated;
}

export const repeatedResourceProblem: Problem = invalidRequest(
  'The request lists this resource more than once. List it once.',
);

/** Returns a problem if a key is listed twice, or if a change that `needsValue` selects has a null value. */
export function configsProblem<T extends NamedValue>(
  configs: readonly T[],
  needsValue: (config: T) => boolean,
): Problem | null {
  if (new Set(configs.map((config) => config.name)).size !== configs.length) {
    return invalidRequest('The request lists a config key of this resource more than once. List each key once.');
  }
  const absent = configs.filter((config) => config.value === null && needsValue(config));
  if (absent.length === 0) return null;
  return invalidRequest(
    `These configs need a value other than null: ${absent.map((config) => config.name).join(', ')}.`,
  );
}

/** A broker accepts changes to its own configs and to the cluster default, but not to another broker's. */
export function brokerNameProblem(brokerConfig: DynamicBrokerConfig, name: string): Problem | null {
  if (name === '') return null;
  return nodeIdProblem(brokerConfig, name);
}

/** Returns a problem unless the resource name is this node's id. */
export function nodeIdProblem(brokerConfig: DynamicBrokerConfig, name: string): Problem | null {
  const nodeId = parseNodeId(name);
  if (nodeId === null) return invalidRequest(`The resource name ${name} is not a node id. Use an integer.`);
  if (nodeId === brokerConfig.node.nodeId) return null;
  return invalidRequest(`This is node ${brokerConfig.node.nodeId}. Send requests about node ${name} to that node.`);
}

/** `configs` is the complete set of dynamic values that the resource would have after its changes. */
export async function brokerConfigsProblem(
  brokerConfig: DynamicBrokerConfig,
  resource: ResourceName & { readonly configs: readonly NamedValue[] },
  configs: ReadonlyMap<string, string>,
): Promise<Problem | null> {
  try {
    const next = brokerConfig.validate(configs, resource.resourceName === '' ? 'clusterDefault' : 'broker');
    await brokerConfig.checkResources(
      next,
      resource.configs.map(({ name }) => name),
    );
    return null;
  } catch (error) {
    // INVALID_CONFIG would fit better, but Kafka has returned INVALID_REQUEST here since KIP-226 (KAFKA-13609).
    if (error instanceof ConfigError) return invalidRequest(error.message);
    throw error;
  }
}

export function isStoredResourceType(resourceType: number): boolean {
  return (
    resourceType === configResourceType.TOPIC ||
    resourceType === configResourceType.CLIENT_METRICS ||
    resourceType === configResourceType.GROUP
  );
}

/** Merges the broker's rejections with the controller's results, in request order. */
export function assemble<R extends ResourceName>(
  resources: readonly R[],
  refused: ReadonlyMap<R, Problem | null>,
  results: readonly AlterConfigsResult[],
): AlterConfigsResponses {
  const byName = new Map(results.map((result) => [`${result.resourceType}:${result.resourceName}`, result]));
  return {
    responses: resources.map((resource) => {
      const { resourceType, resourceName } = resource;
      const outcome = refused.has(resource) ? refused.get(resource) : byName.get(`${resourceType}:${resourceName}`);
      if (outcome === undefined) {
        return { errorCode: errorCode('UNKNOWN_SERVER_ERROR'), errorMessage: null, resourceType, resourceName };
      }
      return {
        errorCode: errorCode(outcome?.error ?? 'NONE'),
        errorMessage: outcome?.message ?? null,
        resourceType,
        resourceName,
      };
    }),
  };
}

export function allFailed(
  request: { readonly resources: readonly ResourceName[] },
  error: ErrorName,
  errorMessage: string | null,
): AlterConfigsResponses {
  return {
    responses: request.resources.map(({ resourceType, resourceName }) => ({
      errorCode: errorCode(error),
      errorMessage,
      resourceType,
      resourceName,
    })),
  };
}
