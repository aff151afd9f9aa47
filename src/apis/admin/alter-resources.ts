/** A broker's handling of AlterConfigs and IncrementalAlterConfigs. */
import type { SliceBudget } from '../../base/steps.ts';
import { configResourceType } from '../../config/config-resource.ts';
import {
  type AlterConfigsResponses,
  type AlterConfigsResult,
  assemble,
  repeatedResourceProblem,
  repeatedResources,
} from './alter-configs-preprocess.ts';
import {
  type ChangedResource,
  type EmulatedConfigServices,
  keepingMinIsr,
  missingResourceType,
} from './emulated-configs.ts';
import type { Problem } from './logger-levels.ts';

interface AlterSteps<Resource> {
  /** What happens to the configs that a resource does not list. */
  readonly omitted: 'deleted' | 'kept';
  /** Validates one resource. If it is a logger resource, this also applies the change. */
  problemOf(resource: Resource): Promise<Problem | null>;
  forward(resources: readonly Resource[]): Promise<readonly AlterConfigsResult[]>;
}

export async function alterResources<Resource extends ChangedResource>(
  services: EmulatedConfigServices & { readonly timeBudget: SliceBudget },
  resources: readonly Resource[],
  { omitted, problemOf, forward }: AlterSteps<Resource>,
): Promise<AlterConfigsResponses> {
  const repeated = repeatedResources(resources);
  // A null value means that this broker has applied the resource's changes, so they are not sent to the controller.
  const localResults = new Map<Resource, Problem | null>();
  for (const resource of resources) {
    if (resources.length > 1 && services.timeBudget.isSpent()) await services.timeBudget.nextIteration();
    const problem = repeated.has(resource)
      ? repeatedResourceProblem
      : (missingResourceType(services, resource) ?? (await problemOf(resource)));
    const isLogger = resource.resourceType === configResourceType.BROKER_LOGGER;
    if (problem !== null || isLogger) localResults.set(resource, problem);
  }

  const remaining = resources
    .filter((resource) => !localResults.has(resource))
    .map((resource) => keepingMinIsr(services.brokerConfig, resource, omitted));
  return assemble(resources, localResults, remaining.length === 0 ? [] : await forward(remaining));
}
