/**
 * IncrementalAlterConfigs, key 44, versions 0-1: sets, deletes, appends to or subtracts from individual configs
 * (KIP-339), and changes log levels (KIP-412).
 *
 * Version 1 is flexible.
 * Errors: A resource can fail with INVALID_REQUEST, INVALID_CONFIG, UNKNOWN_TOPIC_OR_PARTITION or POLICY_VIOLATION.
 */

import type { SliceBudget } from '../base/steps.ts';
import { configResourceType } from '../config/config-resource.ts';
import type { DynamicBrokerConfig } from '../config/dynamic-broker-config.ts';
import { applyBrokerChanges, configOperation } from '../config/incremental-configs.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import {
  type IncrementalAlterConfigsRequest,
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../wire/schema/incremental-alter-configs.ts';
import {
  type AlterConfigsResult,
  allFailed,
  brokerConfigsProblem,
  brokerNameProblem,
  configsProblem,
  invalidRequest,
  isStoredResourceType,
  nodeIdProblem,
} from './admin/alter-configs-preprocess.ts';
import { alterResources } from './admin/alter-resources.ts';
import { configAccess, configDenial } from './admin/config-access.ts';
import { type EmulatedConfigServices, zooKeeperValueProblem } from './admin/emulated-configs.ts';
import { alterLoggerLevels, type LoggerLevels, type Problem } from './admin/logger-levels.ts';
import type { Handler } from './handler.ts';
import type { ForwardedClient } from './pipeline/forwarded-requests.ts';

type Resource = IncrementalAlterConfigsRequest['resources'][number];

export interface IncrementalAlterConfigsController {
  /** Changes the configs of each resource. Resolves with one result per resource when the records are committed. */
  incrementalAlterConfigs(
    resources: readonly Resource[],
    options: { readonly validateOnly: boolean },
    client: ForwardedClient,
  ): Promise<readonly AlterConfigsResult[]>;
}

export interface IncrementalAlterConfigsServices extends EmulatedConfigServices {
  readonly timeBudget: SliceBudget;
  readonly controller: IncrementalAlterConfigsController;
  readonly loggers: LoggerLevels;
}

export function incrementalAlterConfigsHandler(
  services: IncrementalAlterConfigsServices,
): Handler<typeof incrementalAlterConfigsRequest, typeof incrementalAlterConfigsResponse> {
  return {
    request: incrementalAlterConfigsRequest,
    response: incrementalAlterConfigsResponse,
    access: configAccess('ALTER_CONFIGS'),
    handle: ({ resources, validateOnly }, context) =>
      alterResources(services, resources, {
        omitted: 'kept',
        problemOf: (resource) => resourceProblem(services, resource, validateOnly, context.permissions),
        forward: (remaining) => services.controller.incrementalAlterConfigs(remaining, { validateOnly }, context),
      }),
    failed: (request, error, message) => allFailed(request, error, message),
  };
}

/** Validates one resource. If it is a logger resource, this also applies the change. */
async function resourceProblem(
  { brokerConfig, loggers }: IncrementalAlterConfigsServices,
  resource: Resource,
  validateOnly: boolean,
  permissions: Permissions,
): Promise<Problem | null> {
  const { resourceType, resourceName, configs } = resource;
  const problem = configsProblem(configs, (config) => config.configOperation !== configOperation.DELETE);
  if (problem !== null) return problem;
  const denial = (): Problem | null => configDenial(permissions, 'ALTER_CONFIGS', resource);
  switch (resourceType) {
    case configResourceType.BROKER_LOGGER:
      return denial() ?? nodeIdProblem(brokerConfig, resourceName) ?? alterLoggerLevels(loggers, configs, validateOnly);
    case configResourceType.BROKER:
      // The client is authorized before validation, because validation may read files whose paths are in the configs.
      return denial() ?? brokerNameProblem(brokerConfig, resourceName) ?? brokerChangesProblem(brokerConfig, resource);
    default: {
      if (!isStoredResourceType(resourceType)) {
        return invalidRequest(`IncrementalAlterConfigs does not support resource type ${resourceType}.`);
      }
      const unknown = configs.find((config) => config.configOperation < 0 || config.configOperation > 3);
      return unknown === undefined
        ? (denial() ?? zooKeeperValueProblem(brokerConfig, resource))
        : invalidRequest(`Operation ${unknown.configOperation} is not supported. Use SET, DELETE, APPEND or SUBTRACT.`);
    }
  }
}

async function brokerChangesProblem(brokerConfig: DynamicBrokerConfig, resource: Resource): Promise<Problem | null> {
  const { dynamic } = brokerConfig;
  const present = resource.resourceName === '' ? dynamic.clusterDefault : dynamic.broker;
  const result = applyBrokerChanges(
    present,
    resource.configs.map(({ name, configOperation: operation, value }) => ({ name, operation, value })),
  );
  if (result.kind === 'refused') return result;
  return brokerConfigsProblem(brokerConfig, resource, result.configs);
}
