import * as v from 'valibot';
import { errorMessage } from '../../../base/error-text.ts';
import { OttlaError } from '../../../base/ottla-error.ts';
import { integer } from '../../client/checked-input.ts';
import { TestkitError } from '../../public/errors.ts';
import type { Implementations, Operation } from '../operation.ts';
import type { BrokerAction } from './broker-control.ts';

const BROKER_MESSAGE = 'must be the ID of a broker';

const input = () =>
  v.strictObject({
    broker: v.pipe(
      v.union([v.pipe(v.string(), v.regex(/^\d{1,10}$/, BROKER_MESSAGE)), integer(0)], BROKER_MESSAGE),
      v.description('The ID of a broker of the local cluster.'),
    ),
  });

function operationFor(action: BrokerAction) {
  return {
    input,
    async run({ cluster: { control } }, { broker }) {
      if (control === null) {
        throw new TestkitError(
          'OTTLA_NOT_ENABLED',
          `Cannot ${action} broker ${broker}, because this is not a local cluster. Start one with "ottla --brokers 3" ` +
            'or with the start option brokers, which may be 1.',
        );
      }
      await control.change(Number(broker), action).catch((cause: unknown) => {
        const code = cause instanceof OttlaError ? cause.code : 'OTTLA_CLUSTER_FAILED';
        throw new TestkitError(code, errorMessage(cause), { cause });
      });
      return null;
    },
  } satisfies Operation<`${BrokerAction}Broker`>;
}

export const brokerOperations = {
  killBroker: operationFor('kill'),
  restartBroker: operationFor('restart'),
  pauseBroker: operationFor('pause'),
  isolateBroker: operationFor('isolate'),
  healBroker: operationFor('heal'),
} satisfies Implementations;
