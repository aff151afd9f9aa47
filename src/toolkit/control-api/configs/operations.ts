import * as v from 'valibot';
import { integer } from '../../client/checked-input.ts';
import type { ClientSession } from '../../client/client-session.ts';
import { alterConfigs } from '../../client/configs/alter-configs.ts';
import { brokerTarget, groupTarget, topicTarget } from '../../client/configs/config-target.ts';
import { describeConfigs } from '../../client/configs/describe-configs.ts';
import { name, text } from '../input-fields.ts';
import type { Implementations } from '../operation.ts';

const NAME_LENGTH_MAX = 300;
const BROKER_MESSAGE = 'must be the ID of a broker, or "all"';

const topic = () => v.pipe(v.string('must be a string'), v.description('The name of the topic.'));
const group = () => name('The ID of the group, which need not exist.');
const broker = () =>
  v.pipe(
    v.union([v.pipe(v.string(), v.regex(/^(all|\d{1,10})$/, BROKER_MESSAGE)), integer(0)], BROKER_MESSAGE),
    v.description('The ID of a broker, or "all" for the dynamic settings that all brokers share.'),
  );
const changes = () =>
  v.pipe(
    v.record(
      v.pipe(v.string(), v.maxLength(NAME_LENGTH_MAX, `must have a name of at most ${NAME_LENGTH_MAX} characters`)),
      v.union([text(), v.number(), v.boolean(), v.null()], 'must be a string, a number, a boolean or null'),
      'must be an object',
    ),
    v.description('The new values by name. Null removes a setting, so that it inherits its value again.'),
  );

export const configOperations = {
  topicConfigs: {
    input: () => v.strictObject({ topic: topic() }),
    run: async (session, input) => describeConfigs(session, await topicTarget(session, input.topic)),
  },
  setTopicConfigs: {
    input: () => v.strictObject({ topic: topic(), configs: changes() }),
    run: async (session, input) => alterConfigs(session, await topicTarget(session, input.topic), input.configs),
  },
  brokerConfigs: {
    input: () => v.strictObject({ broker: broker() }),
    run: async (session, input) => describeConfigs(session, await brokerTarget(session, input.broker)),
  },
  setBrokerConfigs: {
    input: () => v.strictObject({ broker: broker(), configs: changes() }),
    run: async (session, input) => alterConfigs(session, await brokerTarget(session, input.broker), input.configs),
  },
  groupConfigs: {
    input: () => v.strictObject({ group: group() }),
    run: async (session, input) => describeConfigs(session, groupTarget(input.group)),
  },
  setGroupConfigs: {
    input: () => v.strictObject({ group: group(), configs: changes() }),
    run: async (session, input) => alterConfigs(session, groupTarget(input.group), input.configs),
  },
} satisfies Implementations<ClientSession>;
