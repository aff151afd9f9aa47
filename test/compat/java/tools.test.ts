// Apache Kafka 4.4.0's own command line tools against Ottla. Where the output can be compared, the same run is made against an Apache
// Kafka 4.4.0 broker with the same settings, and both texts have to be equal after ids, times and addresses are taken out.
//
// One broker of each kind and one tool JVM for each serve all suites, since starting them is most of the cost; so the suites are
// functions called here in order, and each uses topics and groups of its own.

import { afterAll, beforeAll, describe } from 'vitest';
import { IN_MEMORY_DESCRIPTIONS, PATIENT_STREAMS_GROUPS } from '../../support/clients/streams-member.ts';
import { REFERENCE_RELEASE, startApacheKafka, startTested } from '../../support/clusters/brokers.ts';
import { prepareJava, suiteTitle, toolsOf } from '../../support/toolchain.ts';
import { dumpLogSuite } from '../tools/suites/dump-log.ts';
import { formatterSuite } from '../tools/suites/formatters.ts';
import { groupSuite } from '../tools/suites/groups.ts';
import { shareGroupSuite } from '../tools/suites/share-groups.ts';
import { streamsGroupSuite } from '../tools/suites/streams-groups.ts';
import { transactionSuite } from '../tools/suites/transactions.ts';
import { wrapperSuite } from '../tools/suites/wrappers.ts';
import { Side, type Sides } from './comparison.ts';
import { configSuite } from './configs.ts';
import { consoleSuite } from './console.ts';
import { loadSuite } from './load.ts';
import { offsetSuite } from './offsets.ts';
import { quotaSuite } from './quotas.ts';
import { ToolHost } from './tool-host.ts';
import { topicSuite } from './topics.ts';

const toolchain = await prepareJava();
const properties = { ...PATIENT_STREAMS_GROUPS, ...IN_MEMORY_DESCRIPTIONS };

describe.skipIf(toolchain.kind === 'missing')(suiteTitle('Apache Kafka 4.4.0 tools', toolchain), () => {
  let sides: Sides | null = null;
  const get = (): Sides => {
    if (sides === null) throw new Error('the brokers did not start');
    return sides;
  };

  beforeAll(async () => {
    const java = toolsOf(toolchain);
    const [ottla, apache] = await Promise.all([
      startTested({ properties, releaseVersion: REFERENCE_RELEASE }),
      startApacheKafka(java, { properties }),
    ]);
    sides = { ottla: new Side(ottla, new ToolHost(java)), apache: new Side(apache, new ToolHost(java)) };
  });

  afterAll(async () => {
    for (const side of sides === null ? [] : [sides.ottla, sides.apache]) {
      await side.host.stop();
      await side.broker.remove();
    }
  });

  topicSuite(get);
  configSuite(get);
  consoleSuite(get);
  groupSuite(get);
  streamsGroupSuite(get);
  offsetSuite(get);
  loadSuite(get);
  quotaSuite(get);
  transactionSuite(get);
  formatterSuite(get);
  wrapperSuite(get, () => toolsOf(toolchain));
  shareGroupSuite(get);
  // From here on both brokers are stopped.
  dumpLogSuite(get);
});
