import * as v from 'valibot';
import { errorMessage } from '../../../base/error-text.ts';
import { OttlaError } from '../../../base/ottla-error.ts';
import { integer } from '../../client/checked-input.ts';
import { TestkitError } from '../../public/errors.ts';
import { noInput } from '../input-fields.ts';
import type { ClusterLinks } from '../link/cluster-links.ts';
import type { Implementations, Operation } from '../operation.ts';
import type { BrokerAction, BrokerControl } from './broker-control.ts';
import { recover } from './recover.ts';

const BROKER_MESSAGE = 'must be the ID of a broker';

const input = () =>
  v.strictObject({
    broker: v.pipe(
      v.union([v.pipe(v.string(), v.regex(/^\d{1,10}$/, BROKER_MESSAGE)), integer(0)], BROKER_MESSAGE),
      v.description('The ID of a broker of the local cluster.'),
    ),
  });

const isSingle = (cluster: ClusterLinks): boolean => cluster.control === null && cluster.memberIds().length === 1;

function controlOf(cluster: ClusterLinks, action: string): BrokerControl {
  if (cluster.control !== null) return cluster.control;
  const reason = isSingle(cluster)
    ? 'a single broker, which is also what "ottla --brokers 1" starts, has no supervisor that could bring it back'
    : 'these brokers were started separately';
  throw new TestkitError(
    'OTTLA_NOT_ENABLED',
    `Cannot ${action}, because ${reason}. Start a local cluster with "ottla --brokers 3", "ottla run --brokers 1" ` +
      "or a library's start option brokers, which may be 1.",
  );
}

function operationFor(action: BrokerAction) {
  return {
    input,
    async run({ cluster }, { broker }) {
      const control = controlOf(cluster, `${action} broker ${broker}`);
      await control.change(Number(broker), action).catch((cause: unknown) => {
        const code = cause instanceof OttlaError ? cause.code : 'OTTLA_CLUSTER_FAILED';
        throw new TestkitError(code, errorMessage(cause), { cause });
      });
      return null;
    },
  } satisfies Operation<'killBroker'>;
}

export const brokerOperations = {
  killBroker: operationFor('kill'),
  restartBroker: operationFor('restart'),
  pauseBroker: operationFor('pause'),
  isolateBroker: operationFor('isolate'),
  healBroker: operationFor('heal'),
  recover: {
    input: noInput,
    run: async (session) =>
      isSingle(session.cluster) ? null : recover(session, controlOf(session.cluster, 'recover the cluster')),
  },
} satisfies Implementations;
