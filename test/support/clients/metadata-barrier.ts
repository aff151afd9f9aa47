// Apache Kafka acknowledges a change once the controller has it. The broker applies it slightly later, which is noticeable on a busy
// machine. A broker applies changes in order, so if it shows a later change, it has applied all earlier ones.

import { until } from '../until.ts';
import { type Body, RawConnection } from './raw-client.ts';

/** The prefix of the groups whose configs the barrier sets and deletes. Nothing else uses such names. */
export const BARRIER_PREFIX = 'metadata-barrier-';
const GROUP_RESOURCE = 32;
const SET = 0;
const DELETE = 1;
const name = 'consumer.session.timeout.ms';
const changed = '50000';
let barriers = 0;

/** Resolves when the broker has applied every change acknowledged before the call. Its only trace is records in the metadata log. */
export async function metadataBarrier(port: number): Promise<void> {
  const resource = { resourceType: GROUP_RESOURCE, resourceName: `${BARRIER_PREFIX}${process.pid}-${++barriers}` };
  const connection = await RawConnection.open({ host: '127.0.0.1', port });
  const ask = async (api: string, version: number, body: Body): Promise<Body> => {
    const answer = await connection.send({ api, version, body });
    if (answer.kind !== 'answer') throw new Error(`${api}: ${answer.kind}`);
    return answer.body;
  };
  const alter = async (configOperation: number, value: string | null): Promise<void> => {
    const resources = [{ ...resource, configs: [{ name, configOperation, value }] }];
    const { responses } = await ask('IncrementalAlterConfigs', 1, { resources, validateOnly: false });
    const [response] = responses as { errorCode: number }[];
    if (response?.errorCode !== 0) throw new Error(`the barrier was refused: ${JSON.stringify(response)}`);
  };
  const shown = async (): Promise<unknown> => {
    const resources = [{ ...resource, configurationKeys: [name] }];
    const body = await ask('DescribeConfigs', 4, { resources, includeSynonyms: false, includeDocumentation: false });
    const { results } = body as { results: { configs: { value: string }[] }[] };
    return results[0]?.configs[0]?.value;
  };
  try {
    await alter(SET, changed);
    await until(async () => (await shown()) === changed);
    await alter(DELETE, null);
    await until(async () => (await shown()) !== changed);
  } finally {
    connection.close();
  }
}
