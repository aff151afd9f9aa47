// With OTTLA_RECORD=1, writes what three Apache Kafka nodes print to cluster-expected.json. Otherwise it checks that this was done for the
// current version of Kafka, settings and runner. cluster-tools.test.ts checks the same for each script.

import { needsProof } from '../../support/keyed-proof.ts';
import { clusterSuite } from './cluster-suite.ts';

const INPUTS = ['../java/pom.xml', '../java/comparison.ts', 'cluster-suite.ts', 'run-scripts.ts'];

if (needsProof(import.meta.filename, INPUTS)) clusterSuite('Official tools and three Apache Kafka nodes', 'apache');
