// Runs the multi-broker tools against three Ottla nodes. The expected output is a recording, because three more JVMs are too slow
// for every run. OTTLA_TOOLS_ONLY=<text>,… selects scripts by name.

import { clusterSuite } from './cluster-suite.ts';

clusterSuite('Official tools and a cluster of three', 'ottla');
