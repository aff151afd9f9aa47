// Runs the README, and the tests that depend on the machine, without root and with ::1 first for `localhost`.
// OTTLA_TEST_CONTRIBUTOR_FILES names other files or folders, separated by spaces.
import { describe, expect, onTestFinished, test } from 'vitest';
import { repositoryPath } from '../../support/processes.ts';
import { prepareNamespaces, suiteTitle } from '../../support/toolchain.ts';
import { outputOf } from '../platforms/smoke.ts';
import { nodeWithIpv6Bug } from './affected-node.ts';
import { startContributorMachine } from './machine.ts';

const ADVERTISED_HOST = 'test/integration/security/tls/advertised-host.test.ts';
const MACHINE_DEPENDENT = [ADVERTISED_HOST, 'test/integration/security/tls/refusals.test.ts'];
const namespaces = await prepareNamespaces();

async function expectPass(args: readonly string[], { node = process.execPath, hasOwnNetwork = true } = {}) {
  const machine = await startContributorMachine({ hasOwnNetwork });
  onTestFinished(machine.stop);
  const vitest = machine.start([node, 'node_modules/vitest/vitest.mjs', 'run', ...args], repositoryPath);
  onTestFinished(() => vitest.stop());
  expect(await outputOf(vitest)).toMatch(/^[1-9]\d* passed, 0 failed/m);
}

describe.skipIf(namespaces.kind === 'missing')(suiteTitle("a contributor's machine", namespaces), () => {
  test('passes the tests that depend on it', { timeout: 3_600_000 }, () =>
    expectPass([
      '--project=!compat*',
      ...(process.env['OTTLA_TEST_CONTRIBUTOR_FILES']?.split(' ') ?? MACHINE_DEPENDENT),
    ]),
  );

  test('passes the tests of advertised hosts on Node.js 26.5', async () =>
    expectPass([ADVERTISED_HOST], { node: await nodeWithIpv6Bug() }));

  // The README installs packages, so it needs the host's network.
  test('follows the README', { timeout: 900_000 }, () =>
    expectPass(['test/compat/readme/readme.test.ts', '-t', 'README.md'], { hasOwnNetwork: false }),
  );
});
