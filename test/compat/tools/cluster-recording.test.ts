// Checks that three live Apache Kafka nodes still print what cluster-expected.json holds. OTTLA_RECORD=1 rewrites the file instead.

import { clusterSuite } from './cluster-suite.ts';

clusterSuite('Official tools and three Apache Kafka nodes', 'apache');
