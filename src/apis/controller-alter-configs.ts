/**
 * AlterConfigs, key 33, versions 0-2, and IncrementalAlterConfigs, key 44, versions 0-1, on the controller listener.
 *
 * If a broker forwards the request, it has already done the checks that only a broker can do, such as validating its
 * own settings. Log level changes apply to the node that receives the request, even if that node is a standby
 * controller.
 * Errors: The request can fail with NOT_CONTROLLER. A resource fails with UNSUPPORTED_VERSION if its type is unknown,
 * and with INVALID_REQUEST if it is listed twice or this API cannot change its type of resource. The controller's own
 * validation can return other errors.
 */

import { configResourceType } from '../config/config-resource.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import { alterConfigsRequest, alterConfigsResponse } from '../wire/schema/alter-configs.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../wire/schema/incremental-alter-configs.ts';
import {
  type AlterConfigsResult,
  allFailed,
  assemble,
  invalidRequest,
  isStoredResourceType,
  nodeIdProblem,
  type ResourceName,
  repeatedResourceProblem,
} from './admin/alter-configs-preprocess.ts';
import { configAccess, configDenial } from './admin/config-access.ts';
import { alterLoggerLevels, type LoggerLevels, type Problem } from './admin/logger-levels.ts';
import type { AlterConfigsController } from './alter-configs.ts';
import type { Handler } from './handler.ts';
import type { IncrementalAlterConfigsController } from './incremental-alter-configs.ts';
import { perItem } from './pipeline/access.ts';

export function controllerAlterConfigsHandler(services: {
  readonly controller: AlterConfigsController;
}): Handler<typeof alterConfigsRequest, typeof alterConfigsResponse> {
  return {
    request: alterConfigsRequest,
    response: alterConfigsResponse,
    access: configAccess('ALTER_CONFIGS'),
    handle: ({ resources, validateOnly }, context) =>
      alter(resources, new Map(), context.permissions, (remaining) =>
        services.controller.alterConfigs(remaining, { validateOnly }, context),
      ),
    failed: (request, error, message) => allFailed(request, error, message),
  };
}

export function controllerIncrementalAlterConfigsHandler(services: {
  readonly controller: IncrementalAlterConfigsController;
  readonly brokerConfig: DynamicBrokerConfig;
  readonly loggers: LoggerLevels;
}): Handler<typeof incrementalAlterConfigsRequest, typeof incrementalAlterConfigsResponse> {
  const { controller, brokerConfig, loggers } = services;
  return {
    request: incrementalAlterConfigsRequest,
    response: incrementalAlterConfigsResponse,
    access: [...configAccess('ALTER_CONFIGS'), perItem('CLUSTER_ACTION', 'CLUSTER')],
    handle({ resources, validateOnly }, context) {
      const { permissions } = context;
      const ofLoggers = resources.filter(({ resourceType }) => resourceType === configResourceType.BROKER_LOGGER);
      const localResults = new Map(
        ofLoggers.map((resource) => [
          resource,
          // Unlike a broker, a Kafka controller requires ClusterAction to change log levels.
          configDenial(permissions, 'CLUSTER_ACTION', resource) ??
            nodeIdProblem(brokerConfig, resource.resourceName) ??
            alterLoggerLevels(loggers, resource.configs, validateOnly),
        ]),
      );
      return alter(resources, localResults, permissions, (remaining) =>
        controller.incrementalAlterConfigs(remaining, { validateOnly }, context),
      );
    },
    failed: (request, error, message) => allFailed(request, error, message),
  };
}

const knownResourceTypes: readonly number[] = Object.values(configResourceType);

/** `localResults` holds the resources that this node has already applied or rejected. */
async function alter<R extends ResourceName>(
  resources: readonly R[],
  localResults: ReadonlyMap<R, Problem | null>,
  permissions: Permissions,
  alterRemaining: (resources: readonly R[]) => Promise<readonly AlterConfigsResult[]>,
) {
  const outcomes = new Map(localResults);
  /**
   * The resources, keyed by type and name. Unlike a broker, a controller returns only one result for a resource that is
   * listed twice.
   */
  const named = new Map<string, R>();
  const reported = resources.filter((resource) => {
    if (localResults.has(resource)) return true;
    const problem = typeProblem(resource);
    if (problem !== null) outcomes.set(resource, problem);
    const id = `${resource.resourceType}:${resource.resourceName}`;
    const earlier = named.get(id);
    if (problem !== null || earlier === undefined) {
      named.set(id, resource);
      return true;
    }
    outcomes.set(earlier, repeatedResourceProblem);
    return false;
  });
  for (const resource of reported) {
    const denial = outcomes.has(resource) ? null : configDenial(permissions, 'ALTER_CONFIGS', resource);
    if (denial !== null) outcomes.set(resource, denial);
  }
  const remaining = reported.filter((resource) => !outcomes.has(resource));
  return assemble(reported, outcomes, remaining.length === 0 ? [] : await alterRemaining(remaining));
}

function typeProblem({ resourceType }: ResourceName): Problem | null {
  if (!knownResourceTypes.includes(resourceType)) {
    return { error: 'UNSUPPORTED_VERSION', message: `The controller does not support resource type ${resourceType}.` };
  }
  if (resourceType === configResourceType.BROKER || isStoredResourceType(resourceType)) return null;
  return invalidRequest('BROKER_LOGGER resources can be changed only with IncrementalAlterConfigs.');
}
