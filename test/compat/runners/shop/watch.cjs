// Runs a runner in watch mode, changes a test after the first run, and ends the runner after the second.
const { spawn } = require('node:child_process');
const { appendFileSync } = require('node:fs');

const runner = spawn(process.execPath, process.argv.slice(2));
let output = '';
const runs = () => output.match(/Ran all test suites|ing for file changes/g)?.length ?? 0;
// A runner ignores a change while it is still finishing a run.
setInterval(() => runs() === 1 && !output.includes('RERUN') && appendFileSync('a.test.js', '\n'), 1000).unref();
for (const stream of [runner.stdout, runner.stderr]) {
  stream.on('data', (text) => {
    process.stdout.write(text);
    output += text;
    if (runs() >= 2) runner.kill('SIGKILL');
  });
}
