/**
 * A fixture is a data directory that a release wrote (`<name>.br`), and what that release served from it (`<name>.json`).
 * Those of clusters use the fixed loopback ports in their cluster.json or ottla-peers.json, so a test waits up to a minute for each port.
 *
 * When a release changes a format, extend workload.ts, stored-state.ts and schemas.ts with the new data, and run
 * scripts/write-release-fixtures.ts and `npm run format`. Then check the new folder against the release itself:
 *
 *     OTTLA_TEST_PACKAGE=<built checkout> npx vitest run test/release
 */
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { repositoryPath } from '../support/processes.ts';
import { ADMIN } from './access-and-shares.ts';
import type { StoredState } from './stored-state.ts';
import type { Sessions } from './workload.ts';

export interface Expectation {
  readonly brokers: number;
  /** Whether the brokers required a login and enforced ACLs. The first release could do neither. */
  readonly isSecured?: boolean;
  /** The time when the brokers exited, by their own clock. */
  readonly endedAtMs: number;
  /** The quorum of the brokers that met at the ZooKeeper stand-in. */
  readonly voters?: readonly string[];
  readonly sessions: Sessions;
  readonly state: StoredState;
}

/** A release that changes a format has a folder here. */
export const releasesPath = join(repositoryPath, 'test/release');

export const releases = readdirSync(releasesPath, { withFileTypes: true })
  .filter((entry) => entry.isDirectory())
  .map(({ name }) => name);

/** These releases also have fixtures for schemas and Kerberos. */
export const releasesSince95cfd12 = releases.filter((name) => name !== '5dc382f' && name !== 'e388e52');

/** These releases also have a schema export. */
export const releasesSince35aa0e6 = releasesSince95cfd12.filter((name) => name !== '95cfd12');

/** These releases also have the ZooKeeper stand-in and the registry service. */
export const releasesSince1da28da8 = releasesSince35aa0e6.filter((name) => name !== '35aa0e6');

/** These releases also have saved records. */
export const releasesSinceA57bb463 = releasesSince1da28da8.filter((name) => name !== '1da28da8' && name !== '97fd4e46');

/** These releases also have `ottla-boundaries.json`. */
export const releasesSince5ebe8015 = releases.filter((name) => existsSync(join(releasesPath, name, 'boundaries.br')));

export interface FixtureKind {
  readonly name: string;
  readonly brokers: number;
  readonly isKilled: boolean;
  /** The brokers met at the ZooKeeper stand-in, so each has an `ottla-peers.json`. */
  readonly metAtStandIn?: boolean;
}

export const fixtureKinds: readonly FixtureKind[] = [
  { name: 'one-broker-stopped', brokers: 1, isKilled: false },
  { name: 'one-broker-killed', brokers: 1, isKilled: true },
  { name: 'three-brokers-stopped', brokers: 3, isKilled: false },
  { name: 'three-brokers-killed', brokers: 3, isKilled: true },
  { name: 'stand-in-two-brokers-stopped', brokers: 2, isKilled: false, metAtStandIn: true },
  { name: 'stand-in-three-brokers-killed', brokers: 3, isKilled: true, metAtStandIn: true },
];

export const fixtureKindsOf = (release: string): FixtureKind[] =>
  fixtureKinds.filter(({ metAtStandIn }) => !metAtStandIn || releasesSince1da28da8.includes(release));

export const startArguments = (brokers: number, dataDir: string, isSecured = false): string[] => [
  ...['--host', '127.0.0.1', '--port', '0'],
  ...['--brokers', String(brokers), '--data-dir', dataDir],
  ...(isSecured ? ['--user', `${ADMIN.username}:${ADMIN.password}`, '--acl'] : []),
];
