// Prints the failures of a nested Vitest run as one line. Vitest's JSON reporter omits unhandled errors and diffs.
import { stripVTControlCharacters } from 'node:util';

export default class FailureReporter {
  onTestRunEnd(modules, unhandledErrors) {
    const failures = [];
    const add = (test, errors = []) => {
      for (const { message, diff, stacks = [] } of errors) {
        const lines = stacks.map(({ file, line }) => `at ${file.replace(`${process.cwd()}/`, '')}:${line}`);
        failures.push({ test, error: stripVTControlCharacters([message, diff, ...lines].join('\n')) });
      }
    };
    const tests = modules.flatMap((module) => [...module.children.allTests()]);
    for (const test of tests) add(test.fullName, test.result().errors);
    for (const suite of modules.flatMap((module) => [module, ...module.children.allSuites()])) {
      add(suite.fullName ?? 'the file', suite.errors());
    }
    add('the file', unhandledErrors);
    if (tests.every((test) => test.result().state === 'skipped')) add('the file', [{ message: 'No test ran.' }]);
    console.log(`\nfailures: ${JSON.stringify(failures)}`);
  }
}
