// A setup file and a preloaded module. It hides what Ottla reads in /proc, in this process and in all its descendants, so
// that they find each other as on macOS.
const { ChildProcess } = require('node:child_process');
const fs = require('node:fs');
const { syncBuiltinESMExports } = require('node:module');

const HIDDEN = /^\/proc\/(self\/ns\/|\d+\/(task\/\d+\/)?stat$|sys\/kernel\/random\/boot_id|locks)/;

for (const name of ['readlinkSync', 'readFileSync']) {
  const original = fs[name];
  fs[name] = (path, ...rest) => original(HIDDEN.test(path) ? '/proc/hidden' : path, ...rest);
}
syncBuiltinESMExports();

// Many tests give a command an environment of their own.
const { spawn } = ChildProcess.prototype;
ChildProcess.prototype.spawn = function (options) {
  const given = options.envPairs.find((pair) => pair.startsWith('NODE_OPTIONS=')) ?? 'NODE_OPTIONS=';
  const preload = `${given} --require ${JSON.stringify(__filename)}`;
  return spawn.call(this, { ...options, envPairs: [...options.envPairs.filter((pair) => pair !== given), preload] });
};
