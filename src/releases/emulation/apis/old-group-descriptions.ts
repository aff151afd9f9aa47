/** DescribeGroups as the group coordinator before Kafka 4.0 responds to it. */
import { type Api, apiOf } from '../../../apis/pipeline/dispatch.ts';
import { handlerOf } from '../../../apis/pipeline/handler-of.ts';
import { describeGroupsRequest, describeGroupsResponse } from '../../../wire/schema/describe-groups.ts';

/** The bits of DESCRIBE_CONFIGS and ALTER_CONFIGS. Groups had no configs. */
const CONFIG_OPERATIONS = 0b1100_0000_0000;

export function withOldGroupDescriptions(api: Api): Api {
  const handler = handlerOf(api, describeGroupsRequest, describeGroupsResponse);
  const handle: typeof handler.handle = async (request, context) => {
    const response = await handler.handle(request, context);
    const groups = response?.groups?.map(({ authorizedOperations, ...group }) => ({
      ...group,
      authorizedOperations: authorizedOperations && authorizedOperations & ~CONFIG_OPERATIONS,
    }));
    return { ...response, groups };
  };
  return apiOf({ ...handler, handle });
}
