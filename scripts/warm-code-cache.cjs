// Usage: `node warm-code-cache.cjs <bundle folder> <empty folder>`. It runs the common startup paths, so that the code
// cache written at exit contains their functions. It starts a broker in memory, on an empty directory and on an
// existing one, through the library and through the CLI, and sends it a first request.
const { join } = require('node:path');
const { setFlagsFromString } = require('node:v8');

// The cache records which functions had baseline (Sparkplug) code, and V8 then compiles those on their first call. That
// is wasted on functions that startup calls once. The flag is restored before the cache is written, because V8 accepts
// a cache only in a process with the same flags.
setFlagsFromString('--no-sparkplug');
process.once('exit', () => setFlagsFromString('--sparkplug'));

const [bundles, directory] = process.argv.slice(2);
const { Broker, runCommandLine } = require(join(bundles, 'load.cjs'));

function command(...args) {
  process.argv.splice(2, Number.POSITIVE_INFINITY, ...args);
  return runCommandLine();
}

async function warm() {
  for (const options of [{ ephemeral: true }, { dataDir: directory }, { dataDir: directory }]) {
    const broker = await Broker.start({ port: 0, ...options });
    await command('wait', '--bootstrap', broker.bootstrapServers);
    await broker.stop();
  }
  await command('--port', '0', '--data-dir', directory);
  // On Windows, `process.kill` would terminate the process without running its signal handlers.
  process.emit('SIGTERM', 'SIGTERM');
}

void warm();
