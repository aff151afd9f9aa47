/** The record that a stand-in's process publishes, for `zookeeper-server-stop` and the image's health check. */
import { systemRandom } from '../../base/system.ts';
import type { Endpoint } from '../../config/listeners.ts';
import { type FoundRecord, findRecords, publishRecord } from '../../io/process-records.ts';

const FORMAT = 'zookeeper-1';

export function publishStandIn(address: Endpoint): void {
  publishRecord({ format: FORMAT, address }, systemRandom);
}

export async function runningStandIns(): Promise<(FoundRecord & { readonly address: Endpoint })[]> {
  const contentOf = ({ content }: FoundRecord) => content as { format?: unknown; address: Endpoint } | null;
  const records = await findRecords({ matches: (record) => contentOf(record)?.format === FORMAT });
  return records.map((record) => ({ ...record, address: contentOf(record)!.address }));
}
