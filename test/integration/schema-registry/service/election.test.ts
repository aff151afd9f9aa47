// The registry service in a group with models of Confluent's registry and Karapace, which fail where those do.
import { afterAll, beforeAll, expect, it, onTestFinished } from 'vitest';
import { silentLogger } from '../../../../src/base/logger.ts';
import { systemClock as clock, systemTimer as timer } from '../../../../src/base/system.ts';
import { loadClientProperties } from '../../../../src/cli/client/connection/client-properties.ts';
import { SocketBrokers } from '../../../../src/cli/client/connection/socket-brokers.ts';
import { Broker } from '../../../../src/index.ts';
import { ClusterClient } from '../../../../src/toolkit/client/cluster-client.ts';
import { Election } from '../../../../src/toolkit/schema-registry/service/election.ts';
import { StandaloneRegistry } from '../../../../src/toolkit/schema-registry/service/standalone-registry.ts';
import { joinGroupRequest, joinGroupResponse } from '../../../../src/wire/schema/join-group.ts';
import { syncGroupRequest, syncGroupResponse } from '../../../../src/wire/schema/sync-group.ts';
import { fresh } from '../../../support/clusters/embedded.ts';
import { until } from '../../../support/until.ts';

const confluent = (host, isEligible, more = {}) => ({
  host,
  port: 8081,
  master_eligibility: isEligible,
  scheme: 'http',
  ...more,
  version: 1,
});
const karapace = (host, isEligible, versions = { version: 2, karapace_version: '5.0.0' }) => ({
  ...versions,
  host,
  port: 8081,
  scheme: 'http',
  master_eligibility: isEligible,
});
const candidate = (host, isEligible) => ({ host, port: 8081, isEligible });

/** Confluent's registry throws on any other field before 6.0.3, and in 6.1.0 and 6.1.1. */
const IDENTITY_FIELDS = ['host', 'master_eligibility', 'port', 'scheme', 'version'];

/** Returns the host of the writer, as Confluent's registry reads it. */
function readByConfluent({ version, error, master, master_identity: identity, ...unknown }) {
  expect({ error, unknown }).toEqual({ error: 0, unknown: {} });
  if (!identity) return null;
  expect(Object.keys(identity).sort()).toEqual(IDENTITY_FIELDS);
  expect(identity.master_eligibility).toBe(true);
  return identity.host;
}

function readByKarapace(assignment) {
  expect(assignment).toHaveProperty('master');
  expect(Object.keys(assignment.master_identity)).toEqual(expect.arrayContaining(IDENTITY_FIELDS));
  return assignment.master_identity.master_eligibility ? assignment.master_identity.host : null;
}

let broker: Broker;
beforeAll(async () => {
  broker = await Broker.start({ port: 0, ephemeral: true });
});
afterAll(() => broker.stop());

async function newClient(clientId = 'ottla-schemas') {
  const settings = new Map([['bootstrap.servers', broker.bootstrapServers]]);
  const properties = await loadClientProperties({ bootstrap: null, propertiesFile: null, security: {}, settings }, {});
  const brokers = new SocketBrokers({ bootstrap: properties.bootstrap, properties, clientId, onFatal() {} });
  const stop = new AbortController();
  onTestFinished(() => {
    stop.abort();
    brokers.close();
  });
  return new ClusterClient({ clock, timer, signal: stop.signal, brokers });
}

/** Another product's member. As the group's leader, it gives every member the result of `assign`. */
async function newPeer(groupId, identity, { clientId = 'sr-1', assign = (_members) => ({}) } = {}) {
  const client = await newClient(clientId);
  const coordinator = await until(() => client.coordinator('group', groupId).catch(() => null));
  const protocols = [{ name: 'v0', metadata: Buffer.from(JSON.stringify(identity)) }];
  let memberId = '';
  const join = async () => {
    const timeouts = { sessionTimeoutMs: 60_000, rebalanceTimeoutMs: 60_000 };
    const { body: joined } = await client.send(
      coordinator,
      { request: joinGroupRequest, response: joinGroupResponse },
      { body: { groupId, memberId, ...timeouts, protocolType: 'sr', protocols } },
    );
    memberId = joined.memberId;
    if (joined.errorCode !== 0) return join();
    const members = joined.members.map((each) => ({ id: each.memberId, identity: JSON.parse(String(each.metadata)) }));
    const assignment = Buffer.from(JSON.stringify(assign(members)));
    const assignments = members.map(({ id }) => ({ memberId: id, assignment }));
    const { body: synced } = await client.send(
      coordinator,
      { request: syncGroupRequest, response: syncGroupResponse },
      {
        body: {
          groupId,
          memberId,
          generationId: joined.generationId,
          protocolType: 'sr',
          protocolName: 'v0',
          assignments,
        },
      },
    );
    return { members, assignment: JSON.parse(String(synced.assignment)) };
  };
  return { join };
}

/** Waits until a newcomer has started a rebalance. */
const rebalanceOf = (group) => until(async () => (await broker.group(group)).state === 'PreparingRebalance');

/** Returns the assignment that another product receives from a group that Ottla leads. */
async function underOttla(own, identity) {
  const group = fresh('sr');
  const peer = await newPeer(group, identity);
  const election = new Election(await newClient(), group, own);
  await election.keepUp();
  const joined = peer.join();
  await rebalanceOf(group);
  const term = await election.keepUp();
  return { term, assignment: (await joined).assignment };
}

it.each([
  ['an old Confluent registry', confluent('other', true), readByConfluent],
  ['a new Confluent registry', confluent('other', true, { leader: true }), readByConfluent],
  ['Karapace', karapace('other', true), readByKarapace],
])('names %s as the writer in a form that every registry reads', async (_, identity, read) => {
  const { term, assignment } = await underOttla(candidate('ottla', false), identity);
  expect(read(assignment)).toBe('other');
  expect(readByConfluent(assignment)).toBe('other');
  // Confluent's registry recognises itself by all five fields.
  expect(identity).toMatchObject(assignment.master_identity);
  expect(term).toEqual({ isOwn: false, memberId: assignment.master, url: 'http://other:8081' });
});

it.each([
  ['Confluent', confluent('other', false), readByConfluent],
  ['Karapace', karapace('other', false), readByKarapace],
  ['Karapace 2', karapace('other', false, { version: 1 }), readByKarapace],
  ['a member with a malformed identity', { host: {}, master_eligibility: true }, readByConfluent],
])('tells %s in its own way that no member is eligible', async (_, identity, read) => {
  const { term, assignment } = await underOttla(candidate('ottla', false), identity);
  expect(read(assignment)).toBeNull();
  expect(term).toMatchObject({ isOwn: false, memberId: null });
});

it('stays the writer when a member with a lower URL joins', async () => {
  const { term, assignment } = await underOttla(candidate('z', true), confluent('a', true));
  expect([term.isOwn, readByConfluent(assignment)]).toEqual([true, 'z']);
});

it("does not let a Confluent registry with the writer's URL take itself for the writer", async () => {
  const { term, assignment } = await underOttla(candidate('localhost', true), confluent('localhost', true));
  expect([term.isOwn, readByConfluent(assignment)]).toEqual([true, null]);
});

it.each([
  ['as Karapace does', (identity) => identity],
  ['and calls it eligible', (identity) => ({ ...identity, master_eligibility: true })],
])('refuses writes if it is read-only and the leader names it, %s', async (_, describe) => {
  const group = fresh('sr');
  const assign = (members) => {
    const { id, identity } = members.find((each) => each.identity.host === 'ottla') ?? members[0];
    return { error: 0, master: id, master_identity: describe(identity) };
  };
  const peer = await newPeer(group, karapace('other', false), { assign });
  await peer.join();
  const clients = { client: await newClient(), groupClient: await newClient() };
  const options = { topic: group, group, replicationFactor: 1, compatibility: 'BACKWARD' } as const;
  const registry = new StandaloneRegistry({ ...options, ...clients, logger: silentLogger, onWait() {} });
  const joined = registry.join(candidate('ottla', false));
  await rebalanceOf(group);
  const { members } = await peer.join();
  await joined;
  const body = JSON.stringify({ schema: '"int"' });
  const response = await registry.call(
    { method: 'POST', url: '/subjects/a/versions', body },
    AbortSignal.timeout(20_000),
  );
  expect(response).toMatchObject({ status: 422, body: expect.stringContaining('has elected no writer') });
  expect(await broker.records(group)).toEqual([]);
  const own = members.find(({ identity }) => identity.host === 'ottla').identity;
  expect(Object.keys(own).sort()).toEqual(IDENTITY_FIELDS);
});

it("does not join with another member's URL, which would stop the election in every Confluent registry", async () => {
  const group = fresh('sr');
  await (await newPeer(group, confluent('localhost', true))).join();
  const election = new Election(await newClient(), group, candidate('localhost', false));
  await expect(election.keepUp()).rejects.toThrow('already has a member with the URL http://localhost:8081');
  expect((await broker.group(group)).members).toHaveLength(1);
});

it('shares a URL with another Ottla, and becomes the writer if that names it', async () => {
  const group = fresh('sr');
  const assign = (members) => {
    const { id, identity } = members.find((each) => each.identity.master_eligibility === true) ?? {};
    return { version: 1, error: 0, master: id, master_identity: identity };
  };
  const peer = await newPeer(group, confluent('localhost', false), { clientId: 'ottla-schemas', assign });
  await peer.join();
  const term = new Election(await newClient(), group, candidate('localhost', true)).keepUp();
  await rebalanceOf(group);
  await peer.join();
  expect(await term).toMatchObject({ isOwn: true });
});
