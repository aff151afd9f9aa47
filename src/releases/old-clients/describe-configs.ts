/** DescribeConfigs, version 0. It says only whether a value is a default, and not where it comes from (KIP-226). */
import type { Handler } from '../../apis/handler.ts';
import { mapInSteps, runTimeSliced, type SliceBudget } from '../../base/steps.ts';
import { configResourceType, configSource } from '../../config/config-resource.ts';
import type { describeConfigsRequest, describeConfigsResponse } from '../../wire/schema/describe-configs.ts';

type DescribeConfigsHandler = Handler<typeof describeConfigsRequest, typeof describeConfigsResponse>;

const HANDLER_VERSION = 1;

export function oldDescribeConfigsHandler(
  handler: DescribeConfigsHandler,
  timeBudget: SliceBudget,
): DescribeConfigsHandler {
  return {
    ...handler,
    async handle(request, context) {
      const response = await handler.handle(request, { ...context, apiVersion: HANDLER_VERSION });
      const results = mapInSteps(response?.results ?? [], (result) => ({
        ...result,
        configs: result.configs?.map(({ name, value, readOnly, isSensitive, configSource: source }) => {
          // Tools write back every config that is not a default, so a value that a topic inherits must count as one.
          const isDefault =
            result.resourceType === configResourceType.TOPIC
              ? source !== configSource.TOPIC
              : source === configSource.DEFAULT;
          return { name, value, readOnly, isSensitive, isDefault };
        }),
      }));
      return { ...response, results: await runTimeSliced(context.usage.charged(results), timeBudget) };
    },
  };
}
