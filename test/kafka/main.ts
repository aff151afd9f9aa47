// The command behind `npm run test:kafka`. Some tests dial fixed ports or made-up hosts, so they run in a network namespace that has
// only loopback. The run fails on a failure that expected-failures.ts does not list, and on a listed test that passes. Tests that are
// listed as races may pass or fail. On a busy machine others can time out too, so run them again with --resume.
//
// No test method is changed. java/PatchServer.java makes Kafka's server classes start an Ottla process with the same settings and
// directories, and java/BrokerViews.java answers waits on the broker's objects from Ottla's files. The harness also differs from Kafka's:
//
// - The tests of 4.3.1 run on the libraries of 4.4.0 (java/RelinkTests.java).
// - It uses the latest released metadata version, and the group tests use only stable API versions.
// - It leaves out one shared check of two JMX metrics.
// - The tests of a group's online migration get an assignment interval of 15 s, because they must finish within one interval.
// - A test reuses the key pairs of earlier tests. The pairs within one test still differ.
// - A test continues after an equality check that fails only in wording, order or a JMX metric, and counts as failed. About 33 of the
//   cases that compare wording instead search or wait for a message, so they stop there, and their later checks do not run.
// - Where a Java class gives a listener a fixed principal, a relay logs in as that principal.
// - Where brokers would log in to each other with GSSAPI, they use SCRAM-SHA-512 as the same user. The tests' clients still use GSSAPI,
//   with tickets from the KDC that the tests start (Apache Directory Server).
// - When a test stops only the broker of a combined node, the node restarts as a controller.
//
// With OTTLA_SHORTCUTS=false, two of the four cases of MetadataRequestTest that meet a deviation pass.

import { mkdirSync, rmSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { cachePath, repositoryPath } from '../support/processes.ts';
import { prepareKafkaTests, toolsOf } from '../support/toolchain.ts';
import { leftOutApplicationClasses } from './application-classes.ts';
import { moduleOf } from './class-names.ts';
import { classes, listProblems } from './classes.ts';
import { expectedFailures } from './expected-failures.ts';
import { ResultsFile, WHOLE_CLASS } from './results.ts';
import { type ClassSummary, countsOf, OUTCOMES, updateSummary } from './summary.ts';
import { builtOttla, type JvmOptions, listCandidates, TestJvm } from './test-jvm.ts';
import { type ExpectedFailure, problemsOf, simpleName, staleEntriesOf } from './verdicts.ts';

const SUMMARY = join(repositoryPath, 'test', 'kafka', 'summary.tsv');
const USAGE = `Usage: npm run test:kafka -- [options] [Class | Class#methods ...]

Runs Apache Kafka's integration tests on Ottla. The default is every class that test/kafka/classes.ts does not leave out.
A class needs no package, and "methods" is a regular expression.

  --jobs <n>        Run this many classes at a time. The default is 2.
  --results <file>  Write the results here, and the logs beside it. The default is in .cache/kafka-tests/.
  --resume          Keep the results, and run only the methods that are missing or ended unexpectedly.
  --report          Run nothing, and judge the results that the file has.
  --record <commit> Store the complete classes in test/kafka/summary.tsv as results of this commit, and print that file's totals.
  --ottla <file>    Test this main.cjs instead of the one in dist/bundle/.
  --kafka           Run the tests on Apache Kafka, for comparison.
  --keep-going      Continue a test after any failed comparison. This breaks the retry loops of some tests.`;

interface Selection {
  readonly className: string;
  readonly methods: string | undefined;
}

interface Suite extends JvmOptions {
  readonly results: ResultsFile;
  readonly expected: readonly ExpectedFailure[];
  readonly logs: string;
}

function select(argument: string): Selection {
  const [name = '', methods] = argument.split('#');
  const known = [...classes, ...leftOutApplicationClasses.flatMap((group) => group.classes)];
  const className = name.includes('.') ? name : known.find((listed) => simpleName(listed) === name);
  if (className === undefined) throw new Error(`test/kafka/classes.ts has no class ${name}. Give its package too.`);
  return { className, methods };
}

/** Runs the methods that have no result yet, or an unexpected one. */
async function runMissing(jvm: TestJvm, suite: Suite, { className, methods }: Selection): Promise<void> {
  const { results, expected } = suite;
  const known = results.methodsOf(className);
  const settled = known.filter((result) => problemsOf(className, result, expected).length === 0);
  if (results.isComplete(className) && settled.length === known.length) return;
  // Nothing is reported under this name if the class now runs, so an earlier failure is cleared here.
  results.add(className, { method: WHOLE_CLASS, cases: [] });
  const skippedMethods = settled.map(({ method }) => method);
  await jvm.run(
    { className, methods: methods ?? '.*', skippedMethods, logs: join(suite.logs, className) },
    (result) => {
      results.add(className, result);
      const isExpected = problemsOf(className, result, expected).length === 0;
      console.info(`${isExpected ? 'ok        ' : 'UNEXPECTED'} ${simpleName(className)} ${result.method}`);
    },
  );
  const hasFailedAsAWhole = results.methodsOf(className).some(({ method }) => method === WHOLE_CLASS);
  if (methods === undefined && !hasFailedAsAWhole) results.markComplete(className);
}

/** Returns the errors in the list of classes, and those of the JVMs that did not finish. */
async function runAll(suite: Suite, selections: readonly Selection[], jobs: number): Promise<string[]> {
  const tools = toolsOf(await prepareKafkaTests());
  const isWholeSuite = selections.length >= classes.length;
  const problems = isWholeSuite ? listProblems(await listCandidates(tools)) : [];
  const queue = selections.values();
  const work = async (): Promise<void> => {
    const jvm = new TestJvm(tools, suite);
    for (const selection of queue) await runMissing(jvm, suite, selection).catch((error) => problems.push(`${error}`));
    await jvm.close();
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return problems;
}

function problemsOfSelection({ results, expected }: Suite, { className, methods }: Selection): string[] {
  const known = results.methodsOf(className);
  const problems = known.flatMap((result) => problemsOf(className, result, expected));
  if (results.isComplete(className)) problems.push(...staleEntriesOf(className, known, expected));
  else if (methods === undefined) problems.push(`${className} has not been run to its end`);
  if (known.length === 0 && (methods !== undefined || results.isComplete(className))) {
    problems.push(`No test of ${className} was found`);
  }
  return problems;
}

function summariesOf({ results, expected }: Suite, selections: readonly Selection[], commit = ''): ClassSummary[] {
  return [...new Set(selections.map(({ className }) => className))].map((className) => {
    const cases = results.methodsOf(className).flatMap((method) => method.cases);
    return { className, commit, counts: countsOf(className, cases, expected) };
  });
}

function printTotals(summaries: readonly ClassSummary[]): void {
  for (const module of new Set(summaries.map(({ className }) => moduleOf(className)))) {
    const ofModule = summaries.filter(({ className }) => moduleOf(className) === module);
    console.info(`\nCases of ${ofModule.length} classes of ${module}:`);
    for (const [index, outcome] of OUTCOMES.entries()) {
      const total = ofModule.reduce((sum, { counts }) => sum + counts[index]!, 0);
      if (total > 0) console.info(`${String(total).padStart(6)} ${outcome}`);
    }
  }
}

/** Returns the exit code. */
export async function main(args: string[]): Promise<number> {
  const flag = { type: 'boolean', default: false } as const;
  const { values, positionals } = parseArgs({
    args,
    allowPositionals: true,
    options: {
      jobs: { type: 'string', default: '2' },
      results: { type: 'string' },
      ottla: { type: 'string', default: builtOttla },
      record: { type: 'string' },
      resume: flag,
      report: flag,
      kafka: flag,
      'keep-going': flag,
      help: flag,
    },
  });
  if (values.help) {
    console.info(USAGE);
    return 0;
  }
  const jobs = Number(values.jobs);
  if (!Number.isInteger(jobs) || jobs < 1) throw new Error(`--jobs needs a positive integer, not "${values.jobs}".`);
  if (values.kafka && values.record !== undefined)
    throw new Error("The summary is for Ottla's results. Omit --record.");
  const selections = (positionals.length > 0 ? positionals : classes).map(select);
  const path = resolve(values.results ?? join(cachePath, 'kafka-tests', values.kafka ? 'kafka.jsonl' : 'ottla.jsonl'));
  mkdirSync(dirname(path), { recursive: true });
  if (!values.resume && !values.report) rmSync(path, { force: true });
  const suite: Suite = {
    results: new ResultsFile(path),
    expected: values.kafka ? [] : expectedFailures,
    logs: `${path}.logs`,
    ottla: values.kafka ? null : resolve(values.ottla),
    keepGoing: values['keep-going'],
  };

  const problems = values.report ? [] : await runAll(suite, selections, jobs);
  problems.push(...selections.flatMap((selection) => problemsOfSelection(suite, selection)));
  for (const problem of problems) console.error(`\n${problem}`);
  const summaries = summariesOf(suite, selections, values.record);
  const complete = summaries.filter(({ className }) => suite.results.isComplete(className));
  printTotals(values.record === undefined ? summaries : updateSummary(SUMMARY, complete));
  console.info(`The results are in ${path}, and the logs in ${suite.logs}.`);
  return problems.length === 0 ? 0 : 1;
}
