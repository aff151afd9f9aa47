// The process that `ottla/global-setup` starts.
require('./load.cjs').runSetupBroker();
