// Preloaded into a cluster's processes. Each of them sees another name for the machine, unless a variable gives one.
const os = require('node:os');

os.hostname = () => process.env.TEST_MACHINE_NAME ?? `laptop-${process.pid}`;
require('node:module').syncBuiltinESMExports();
