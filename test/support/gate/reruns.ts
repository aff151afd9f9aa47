// Decides which failed tests the gate may rerun. Only a test that drives another project's client or tool qualifies, because that
// program has timeouts of its own. Unit, crash, simulation and data-loss tests never qualify, so a test that produces records and
// checks that they come back is left out even when it uses such a client. A test that no rule matches is not rerun.

interface RerunRule {
  /** A test file, or a folder if it ends with a slash. */
  readonly path: string;
  /** Only tests whose full name matches. */
  readonly only?: RegExp;
  /** No tests whose full name matches. */
  readonly except?: RegExp;
}

/** The official tools that read records back or count them. */
const READS_RECORDS =
  /console|producer|consumer(?!-groups)|records|transaction|e2e-latency|replica-verification|dump-log|get-offsets|reassign|scripts as processes/;

export const rerunRules: readonly RerunRule[] = [
  { path: 'test/compat/clients/go.test.ts', only: /creates a topic$/ },
  { path: 'test/compat/clients/python.test.ts', only: /creates a topic$/ },
  { path: 'test/compat/clients/kcat.test.ts', only: /lists brokers and topics$/ },
  { path: 'test/compat/clients/telemetry.test.ts' },
  { path: 'test/compat/install/' },
  { path: 'test/compat/java/telemetry.test.ts' },
  { path: 'test/compat/tools/', except: READS_RECORDS },
];

export function mayRerun(file: string, fullName: string): boolean {
  return rerunRules.some(
    ({ path, only, except }) =>
      (path.endsWith('/') ? file.startsWith(path) : file === path) &&
      (only?.test(fullName) ?? true) &&
      !(except?.test(fullName) ?? false),
  );
}
