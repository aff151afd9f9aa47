/**
 * DescribeConfigs, key 32, versions 1-4.
 *
 * Version 1 adds synonyms and sources (KIP-226). Version 3 adds each config's type and documentation (KIP-569), and
 * version 4 is flexible. On success the error message is `""` rather than null, because clients print it.
 * Errors: A resource can fail with UNKNOWN_TOPIC_OR_PARTITION or INVALID_TOPIC_EXCEPTION. The error is INVALID_REQUEST
 * for another broker's id, an empty name or an unknown resource type.
 */

import { runTimeSliced, type SliceBudget, type Steps } from '../base/steps.ts';
import { topicNameProblem } from '../base/topic-name.ts';
import {
  brokerEntries,
  type ConfigEntry,
  clientMetricsEntries,
  clusterDefaultEntries,
  groupEntries,
  topicEntries,
} from '../config/config-entries.ts';
import type { ConfigType } from '../config/config-key.ts';
import { configResourceType, configSource } from '../config/config-resource.ts';
import { type ErrorName, errorCode } from '../wire/errors.ts';
import {
  type DescribeConfigsRequest,
  type DescribeConfigsResponse,
  describeConfigsRequest,
  describeConfigsResponse,
} from '../wire/schema/describe-configs.ts';
import { configAccess, configDenial } from './admin/config-access.ts';
import { type EmulatedConfigServices, missingResourceType } from './admin/emulated-configs.ts';
import { type LoggerLevels, parseNodeId } from './admin/logger-levels.ts';
import type { Handler, RequestContext } from './handler.ts';
import type { ConfigsView } from './shared/configs-view.ts';

export interface DescribeConfigsServices extends EmulatedConfigServices {
  readonly configs: ConfigsView;
  readonly loggers: LoggerLevels;
  /** The event-loop time budget for handling requests. A response about thousands of topics is time-sliced. */
  readonly timeBudget: SliceBudget;
}

type Resource = DescribeConfigsRequest['resources'][number];
type Result = DescribeConfigsResponse['results'][number];

const typeNumber: Readonly<Record<ConfigType, number>> = {
  BOOLEAN: 1,
  STRING: 2,
  INT: 3,
  SHORT: 4,
  LONG: 5,
  DOUBLE: 6,
  LIST: 7,
  CLASS: 8,
  PASSWORD: 9,
};

const knownResourceTypes: readonly number[] = Object.values(configResourceType);

/** The error message for an unknown resource type, which fails the whole request. */
const unknownResourceType = 'The request contains a resource type that this broker does not support.';

export function describeConfigsHandler(
  services: DescribeConfigsServices,
): Handler<typeof describeConfigsRequest, typeof describeConfigsResponse> {
  return {
    request: describeConfigsRequest,
    response: describeConfigsResponse,
    access: configAccess('DESCRIBE_CONFIGS'),
    handle(request, context) {
      if (request.resources.some((resource) => !knownResourceTypes.includes(resource.resourceType))) {
        return allFailed(request, 'INVALID_REQUEST', unknownResourceType);
      }
      for (const resource of request.resources) {
        const problem = missingResourceType(services, resource);
        if (problem !== null) return allFailed(request, problem.error, problem.message);
      }
      return runTimeSliced(context.usage.charged(describeInSteps(services, request, context)), services.timeBudget);
    },
    failed: (request, error, message) => allFailed(request, error, message),
  };
}

function* describeInSteps(
  services: DescribeConfigsServices,
  request: DescribeConfigsRequest,
  { usage, permissions }: RequestContext,
): Steps<{ results: Result[] }> {
  const results: Result[] = [];
  const denied: Result[] = [];
  for (const resource of request.resources) {
    const denial = configDenial(permissions, 'DESCRIBE_CONFIGS', resource);
    if (denial === null) {
      const result = describe(services, resource, request);
      usage.addResponseEntries(result.configs?.length ?? 0);
      results.push(result);
    } else denied.push(failure(resource, denial.error, denial.message));
    yield;
  }
  return { results: results.concat(denied) };
}

function allFailed(request: DescribeConfigsRequest, error: ErrorName, message: string | null): { results: Result[] } {
  return { results: request.resources.map((resource) => failure(resource, error, message ?? '')) };
}

function failure(resource: Resource, error: ErrorName, errorMessage: string): Result {
  return {
    errorCode: errorCode(error),
    errorMessage,
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    configs: [],
  };
}

function describe(services: DescribeConfigsServices, resource: Resource, request: DescribeConfigsRequest): Result {
  const { brokerConfig, configs } = services;
  const name = resource.resourceName;
  switch (resource.resourceType) {
    case configResourceType.TOPIC: {
      const problem = topicNameProblem(name);
      if (problem !== null) return failure(resource, 'INVALID_TOPIC_EXCEPTION', problem);
      if (!configs.topicExists(name)) return failure(resource, 'UNKNOWN_TOPIC_OR_PARTITION', '');
      return success(resource, request, topicEntries(brokerConfig, configs.topicConfigs(name)));
    }

    case configResourceType.BROKER: {
      if (name === '') return success(resource, request, clusterDefaultEntries(brokerConfig));
      const problem = otherBrokerProblem(services, name);
      if (problem !== null) return failure(resource, 'INVALID_REQUEST', problem);
      return success(resource, request, brokerEntries(brokerConfig));
    }

    case configResourceType.BROKER_LOGGER: {
      if (name === '') return failure(resource, 'INVALID_REQUEST', 'Set the resource name to a broker id.');
      const problem = otherBrokerProblem(services, name);
      if (problem !== null) return failure(resource, 'INVALID_REQUEST', problem);
      return loggers(resource, services.loggers);
    }

    case configResourceType.CLIENT_METRICS:
      if (name === '') {
        return failure(
          resource,
          'INVALID_REQUEST',
          'Set the resource name to the name of a client metrics subscription.',
        );
      }
      return success(
        resource,
        request,
        clientMetricsEntries(configs.clientMetricsConfigs(name)).filter(
          ({ source }) =>
            source !== configSource.DEFAULT || brokerConfig.node.emulated?.listsClientMetricsDefaults !== false,
        ),
      );

    default:
      if (name === '') return failure(resource, 'INVALID_REQUEST', 'Set the resource name to a group id.');
      return success(resource, request, groupEntries(brokerConfig, configs.groupConfigs(name)));
  }
}

function otherBrokerProblem(services: DescribeConfigsServices, name: string): string | null {
  const nodeId = parseNodeId(name);
  if (nodeId === null) return `The resource name ${name} is not a broker id. Use an integer.`;
  const expected = services.brokerConfig.node.nodeId;
  return nodeId === expected ? null : `This is broker ${expected}. Send requests about broker ${name} to that broker.`;
}

function success(resource: Resource, request: DescribeConfigsRequest, entries: readonly ConfigEntry[]): Result {
  const isRequested = filterOf(resource);
  return {
    errorCode: errorCode('NONE'),
    errorMessage: '',
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    configs: entries
      .filter((entry) => isRequested(entry.name))
      .map((entry) => ({
        name: entry.name,
        value: entry.value,
        readOnly: entry.readOnly,
        configSource: entry.source,
        isSensitive: entry.sensitive,
        synonyms: request.includeSynonyms ? [...entry.synonyms] : [],
        configType: entry.type === undefined ? 0 : typeNumber[entry.type],
        documentation: request.includeDocumentation ? entry.documentation : null,
      })),
  };
}

/** Returns a filter for the requested config keys. If the request lists no keys, the filter accepts all keys. */
function filterOf({ configurationKeys }: Resource): (name: string) => boolean {
  const keys = new Set(configurationKeys);
  return (name) => keys.size === 0 || keys.has(name);
}

function loggers(resource: Resource, levels: LoggerLevels): Result {
  const isRequested = filterOf(resource);
  return {
    errorCode: errorCode('NONE'),
    errorMessage: '',
    resourceType: resource.resourceType,
    resourceName: resource.resourceName,
    configs: [...levels.levels()]
      .filter(([name]) => isRequested(name))
      .map(([name, level]) => ({
        name,
        value: level,
        readOnly: false,
        configSource: configSource.DYNAMIC_BROKER_LOGGER,
        isSensitive: false,
        synonyms: [],
        configType: 0,
        documentation: '',
      })),
  };
}
