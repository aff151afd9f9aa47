// Clients do not notice a change of the active controller, because their broker forwards the request to the new one (KIP-590).
import { afterEach, expect, test } from 'vitest';
import { configResourceType } from '../../src/config/config-resource.ts';
import { Broker, type Cluster } from '../../src/index.ts';
import { errorCode } from '../../src/wire/errors.ts';
import { RawConnection, type RawRequest } from '../support/clients/raw-client.ts';
import { until } from '../support/until.ts';

let cluster: Cluster | null = null;

afterEach(async () => {
  await cluster?.stop();
  cluster = null;
});

const NO_ERROR = { errorCode: 0 };
const PATIENCE_MS = 40_000;

/** Each request writes to the metadata log or waits for earlier writes, so none completes while the quorum cannot commit. */
function requests(name: string): readonly (RawRequest & { readonly answer: object })[] {
  return [
    {
      api: 'AlterClientQuotas',
      version: 1,
      body: {
        entries: [
          {
            entity: [{ entityType: 'client-id', entityName: name }],
            ops: [{ key: 'producer_byte_rate', value: 1e6, remove: false }],
          },
        ],
        validateOnly: false,
      },
      answer: { entries: [NO_ERROR] },
    },
    {
      api: 'IncrementalAlterConfigs',
      version: 1,
      body: {
        resources: [
          {
            resourceType: configResourceType.TOPIC,
            resourceName: 't',
            configs: [{ name: 'retention.ms', configOperation: 0, value: '123456' }],
          },
        ],
        validateOnly: false,
      },
      answer: { responses: [NO_ERROR] },
    },
    {
      api: 'ElectLeaders',
      version: 2,
      body: { electionType: 0, topicPartitions: [{ topic: 't', partitions: [0] }], timeoutMs: PATIENCE_MS },
      answer: {
        errorCode: 0,
        replicaElectionResults: [{ partitionResult: [{ errorCode: errorCode('ELECTION_NOT_NEEDED') }] }],
      },
    },
  ];
}

test('admin requests succeed although the active controller loses its leadership while handling them', async () => {
  const running = await Broker.start({ brokers: 4, port: 0, ephemeral: true, topics: [{ name: 't', replicas: 1 }] });
  cluster = running;
  await until(() => running.controllerId !== null);
  const former = running.controllerId!;
  const voters = [1, 2, 3].filter((nodeId) => nodeId !== former);
  // The requests go to the former controller itself, and to a broker that is not a controller.
  const connections: RawConnection[] = [];
  const answers: Promise<void>[] = [];
  const addresses = running.bootstrapServers.split(',');
  for (const nodeId of voters) await running.isolate(nodeId);
  for (const nodeId of [former, 4]) {
    const [host = '', port] = addresses[nodeId - 1]!.split(':');
    for (const { answer, ...request } of requests(`of-${nodeId}`)) {
      const connection = await RawConnection.open({ host, port: Number(port) });
      connections.push(connection);
      const told = connection.send(request, PATIENCE_MS);
      answers.push(
        told.then((heard) =>
          expect(heard, `${request.api} of ${nodeId}`).toMatchObject({ kind: 'answer', body: answer }),
        ),
      );
    }
  }
  const answered = Promise.all(answers);
  answered.catch(() => undefined);
  await until(() => running.controllerId === null);
  for (const nodeId of voters) await running.heal(nodeId);
  await answered;
  for (const connection of connections) connection.close();
});
