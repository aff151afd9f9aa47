/**
 * AlterConfigs, key 33, versions 0-2: replaces all configs of a resource (deprecated, KIP-339).
 *
 * Version 2 is flexible.
 * Errors: A resource can fail with INVALID_REQUEST, INVALID_CONFIG, UNKNOWN_TOPIC_OR_PARTITION or POLICY_VIOLATION.
 */

import type { SliceBudget } from '../base/steps.ts';
import { configResourceType } from '../config/config-resource.ts';
import type { Permissions } from '../security/authorization/permissions.ts';
import { type AlterConfigsRequest, alterConfigsRequest, alterConfigsResponse } from '../wire/schema/alter-configs.ts';
import {
  type AlterConfigsResult,
  allFailed,
  brokerConfigsProblem,
  brokerNameProblem,
  configsProblem,
  invalidRequest,
  isStoredResourceType,
} from './admin/alter-configs-preprocess.ts';
import { alterResources } from './admin/alter-resources.ts';
import { configAccess, configDenial } from './admin/config-access.ts';
import { type EmulatedConfigServices, zooKeeperValueProblem } from './admin/emulated-configs.ts';
import type { Problem } from './admin/logger-levels.ts';
import type { Handler } from './handler.ts';
import type { ForwardedClient } from './pipeline/forwarded-requests.ts';

type Resource = AlterConfigsRequest['resources'][number];

export interface AlterConfigsController {
  /** Replaces the configs of each resource. Resolves with one result per resource when the records are committed. */
  alterConfigs(
    resources: readonly Resource[],
    options: { readonly validateOnly: boolean },
    client: ForwardedClient,
  ): Promise<readonly AlterConfigsResult[]>;
}

export interface AlterConfigsServices extends EmulatedConfigServices {
  readonly timeBudget: SliceBudget;
  readonly controller: AlterConfigsController;
}

export function alterConfigsHandler(
  services: AlterConfigsServices,
): Handler<typeof alterConfigsRequest, typeof alterConfigsResponse> {
  return {
    request: alterConfigsRequest,
    response: alterConfigsResponse,
    access: configAccess('ALTER_CONFIGS'),
    handle: ({ resources, validateOnly }, context) =>
      alterResources(services, resources, {
        omitted: 'deleted',
        problemOf: (resource) => resourceProblem(services, resource, context.permissions),
        forward: (remaining) => services.controller.alterConfigs(remaining, { validateOnly }, context),
      }),
    failed: (request, error, message) => allFailed(request, error, message),
  };
}

async function resourceProblem(
  { brokerConfig }: AlterConfigsServices,
  resource: Resource,
  permissions: Permissions,
): Promise<Problem | null> {
  const problem = configsProblem(resource.configs, () => true);
  if (problem !== null) return problem;
  if (isStoredResourceType(resource.resourceType)) {
    return configDenial(permissions, 'ALTER_CONFIGS', resource) ?? zooKeeperValueProblem(brokerConfig, resource);
  }
  if (resource.resourceType !== configResourceType.BROKER) {
    return invalidRequest(`AlterConfigs does not support resource type ${resource.resourceType}.`);
  }
  const configs = new Map(resource.configs.map((config) => [config.name, config.value ?? '']));
  return (
    // The client is authorized before validation, because validation may read files whose paths are in the configs.
    configDenial(permissions, 'ALTER_CONFIGS', resource) ??
    brokerNameProblem(brokerConfig, resource.resourceName) ??
    brokerConfigsProblem(brokerConfig, resource, configs)
  );
}
