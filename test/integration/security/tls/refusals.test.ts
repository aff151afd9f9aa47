/** Every refusal of a certificate names the certificate at fault and the reason. */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect as connectTls, createSecureContext } from 'node:tls';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { systemClock } from '../../../../src/base/system.ts';
import { loadClientProperties } from '../../../../src/cli/client/connection/client-properties.ts';
import { Broker, connect } from '../../../../src/index.ts';
import { httpGet } from '../../../../src/net/http-get.ts';
import { httpPoster } from '../../../../src/net/http-post.ts';
import { openNodeSocket } from '../../../../src/net/node-socket.ts';
import { securedSockets } from '../../../../src/net/secured-sockets.ts';
import { httpsClientTls } from '../../../../src/net/tls-context.ts';
import { explainRefusal } from '../../../../src/net/tls-refusals.ts';
import { trialHandshake } from '../../../../src/net/trial-handshake.ts';
import { temporaryFolder } from '../../../support/processes.ts';
import { certify, type Issued } from './odd-certificates.ts';

const SETTING = 'ottla.ssl.allow.weak.certificates';
const PAST = [-9, -2] as const;
const root = certify('root', { isCa: true });
const good = certify('localhost', { issuer: root });
const sha1 = certify('localhost', { issuer: root, digest: 'sha1' });

const small = certify('localhost', { issuer: root, rsaBits: 768 });

/** Recent releases of OpenSSL load such a certificate, and leave it to the peer to refuse it. */
function loadsSha1Certificates(): boolean {
  try {
    createSecureContext({ key: sha1.keyPem, cert: sha1.pem });
    return true;
  } catch {
    return false;
  }
}

const storesOf = (chain: readonly Issued[], trusted: readonly Issued[]) => ({
  keyPem: chain[0]?.keyPem ?? null,
  chainPem: chain.map(({ pem }) => pem),
  trustedPem: trusted.map(({ pem }) => pem),
});

/** Returns why one side refuses the chain that `peer` presents, or null if it accepts the chain. */
function refusalOf(peer: 'client' | 'server', chain: readonly Issued[], trusted: readonly Issued[], isLenient = false) {
  const presenting = httpsClientTls(storesOf(chain, [root]), true).context;
  const verifying = httpsClientTls(storesOf([good], trusted), isLenient).context;
  const [client, server] = peer === 'client' ? [presenting, verifying] : [verifying, presenting];
  return trialHandshake(
    { context: server, clientAuth: peer === 'client' ? 'required' : 'none', mapPrincipal: null },
    { context: client, verifiesHostName: false },
  );
}

describe.each(['client', 'server'] as const)("a %s's certificate", (peer) => {
  const under = (issuer: Issued) => certify('leaf', { issuer });
  const ca = (name: string, flaws = {}) => certify(name, { isCa: true, ...flaws });
  const [oldRoot, other, smallRoot] = [ca('old root', { days: PAST }), ca('other'), ca('small', { rsaBits: 512 })];
  const [middle, oldMiddle] = [ca('middle', { issuer: root }), ca('old middle', { issuer: root, days: PAST })];
  const sha1Middle = ca('middle', { issuer: root, digest: 'sha1' });
  const expired = certify('leaf', { days: PAST });
  const namesake = certify('root', { issuer: root });
  const namesakeCa = ca('root', { issuer: root });
  const weak: [string, Issued[], Issued[], RegExp][] = [
    ['a SHA-1 signature', [sha1], [root], /^the certificate is signed with SHA-1/],
    ['a SHA-1 issuer', [under(sha1Middle), sha1Middle], [root], /^its CA certificate "CN=middle" is signed with SHA-1/],
    ['a CA with a small key', [under(smallRoot)], [smallRoot], /^its CA certificate "CN=small" has a 512-bit RSA key/],
    [
      'a small key',
      [certify('leaf', { issuer: root, rsaBits: 768 })],
      [root],
      /^the certificate has a 768-bit RSA key/,
    ],
  ];

  test.each<[string, Issued[], Issued[], RegExp]>([
    ...weak,
    ['an expired copy in the trust store', [expired], [expired], /^the certificate has expired \(at 20/],
    [
      'a future start',
      [certify('leaf', { issuer: root, days: [2, 9] })],
      [root],
      /^the certificate is not valid before/,
    ],
    ['an expired root', [under(oldRoot)], [oldRoot], /^its CA certificate "CN=old root" has expired/],
    ['an expired issuer', [under(oldMiddle), oldMiddle], [root], /^its CA certificate "CN=old middle" has expired/],
    [
      'a renewed root whose old copy is trusted',
      [under(oldRoot), ca('old root', { keyOf: oldRoot })],
      [oldRoot],
      /^its CA certificate "CN=old root" has expired/,
    ],
    [
      'an expiry under a root whose old copy is still trusted',
      [certify('leaf', { issuer: oldRoot, days: [-9, -1] }), oldRoot],
      [oldRoot, ca('old root', { keyOf: oldRoot })],
      /^the certificate has expired/,
    ],
    ["its CA's subject", [namesake], [root], /^the certificate has the same subject as its CA/],
    ["its CA's subject, and that CA", [namesake, root], [root], /^the certificate has the same subject as its CA/],
    [
      "its issuer's subject, and that issuer",
      [certify('middle', { issuer: middle }), middle, root],
      [root],
      /^the certificate has the same subject as its CA/,
    ],
    [
      "an issuer that has the root's subject",
      [under(namesakeCa), namesakeCa, root],
      [root],
      /^its CA certificate "CN=root" has the same subject as its CA/,
    ],
    ['its own signature', [certify('leaf')], [root], /^it is self-signed, and is not in the trust store$/],
    ['an unknown root', [under(other), other], [root], /^its CA "CN=other" is not in the trust store$/],
    ['a missing issuer', [under(middle)], [root], /^its CA "CN=middle" is not in the trust store, and .* did not send/],
    ['a recreated CA', [under(ca('root'))], [root], /^its CA "CN=root" has another key than the CA of that name/],
    [
      'an unknown CA and an expiry',
      [certify('leaf', { issuer: other, days: PAST }), other],
      [root],
      /^its CA "CN=other" is not in the trust store; also, the certificate has expired/,
    ],
    ['an issuer that is no CA', [under(good), good], [root], /^its issuer "CN=localhost" is not a CA certificate/],
    [
      'another purpose',
      [certify('leaf', { issuer: root, purpose: peer === 'client' ? 'server' : 'client' })],
      [root],
      new RegExp(`^the extended key usage of the certificate lacks ${peer}Auth`),
    ],
  ])('with %s is refused with the reason', async (_flaw, chain, trusted, reason) => {
    const [subject, fault] = String(await refusalOf(peer, chain, trusted)).split(' is not trusted: ');
    expect(subject).toBe(`the ${peer}'s certificate "CN=${chain[0]!.name}"`);
    expect(fault).toMatch(reason);
  });

  test.each(weak)('with %s is accepted with the setting that its refusal names', async (_flaw, chain, trusted) => {
    expect(await refusalOf(peer, chain, trusted)).toContain(`${SETTING}=true`);
    expect(await refusalOf(peer, chain, trusted, true)).toBeNull();
  });

  test('is still verified with that setting', async () => {
    expect(await refusalOf(peer, [certify('leaf', { issuer: other, digest: 'sha1' })], [root], true)).toContain(
      'other',
    );
    expect(await refusalOf(peer, [expired], [expired], true)).toContain('has expired');
  });

  test("is accepted with its CA's subject if it is in the trust store", async () => {
    expect(await refusalOf(peer, [namesake], [root, namesake])).toBeNull();
  });

  test('is refused if the trusted CAs certify each other', async () => {
    const [a, b] = [ca('a'), ca('b')];
    const trusted = [ca('a', { keyOf: a, issuer: b }), ca('b', { keyOf: b, issuer: a })];
    const leaf = certify('leaf', { issuer: a, days: PAST });
    expect(await refusalOf(peer, [leaf], trusted)).toMatch(/"CN=leaf" is not trusted: .*has expired/);
  });
});

describe('a broker', () => {
  async function start(chain: readonly Issued[], config: Record<string, string> = {}) {
    const lines: string[] = [];
    const log = (message: string, fields?: object) => void lines.push(`${message} ${Object.values(fields ?? {})}`);
    const broker = await Broker.start({
      ephemeral: true,
      host: 'localhost',
      port: 0,
      logger: { warn: log, error: log },
      config: {
        'listener.security.protocol.map': 'PLAINTEXT:SSL,CONTROLLER:PLAINTEXT',
        'inter.broker.listener.name': 'PLAINTEXT',
        'ssl.keystore.type': 'PEM',
        'ssl.keystore.key': chain[0]!.keyPem,
        'ssl.keystore.certificate.chain': chain.map(({ pem }) => pem).join(''),
        'ssl.truststore.type': 'PEM',
        'ssl.truststore.certificates': root.pem,
        'ssl.client.auth': 'required',
        ...config,
      },
    });
    onTestFinished(() => broker.stop());
    return { lines, port: Number(broker.bootstrapServers.split(':').at(-1)) };
  }

  test('names the small key of its key store, and the setting', async () => {
    await expect(start([small, root])).rejects.toThrow(/"CN=localhost" .* a 768-bit RSA key.*weak\.certificates=true/);
  });

  test('starts with a SHA-1 certificate if OpenSSL loads it, and otherwise names it and the setting', async () => {
    if (loadsSha1Certificates()) return expect((await start([sha1, root])).port).toBeGreaterThan(0);
    await expect(start([sha1, root])).rejects.toThrow(
      `"CN=localhost" cannot be used: the certificate is signed with SHA-1, which is too weak; reissue it, or set ${SETTING}=true`,
    );
    const middle = certify('middle', { issuer: root, isCa: true, digest: 'sha1' });
    await expect(start([certify('localhost', { issuer: middle }), middle])).rejects.toThrow(
      'its CA certificate "CN=middle" is signed with SHA-1',
    );
  });

  test.each([
    [{}, 'TLSv1.3'],
    [{ 'ssl.cipher.suites': 'TLS_AES_128_GCM_SHA256' }, 'TLSv1.3'],
    [{ 'ssl.cipher.suites': 'TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256' }, 'TLSv1.2'],
  ])('uses and accepts SHA-1 certificates with the setting and %j', async (config, protocol) => {
    const { lines, port } = await start([sha1], { [SETTING]: 'true', ...config });
    const secureContext = httpsClientTls(storesOf([sha1], [root]), true).context;
    const socket = connectTls({ host: '127.0.0.1', servername: 'localhost', port, secureContext });
    onTestFinished(() => void socket.destroy());
    // This is an ApiVersions request.
    socket.write(Buffer.from('0000000a0012000000000001ffff', 'hex'));
    await once(socket, 'data');
    expect(socket.getProtocol()).toBe(protocol);
    expect(lines).toEqual([expect.stringContaining(`${SETTING} is true`)]);
  });

  test('and its peer both name the certificate that one of them rejects', async () => {
    const { lines, port } = await start([good]);
    const failureWith = (chain: readonly Issued[], host = 'localhost') =>
      new Promise<string>((resolve) => {
        const tls = () => httpsClientTls(storesOf(chain, [root]), false);
        const options = { tls, login: null, openSocket: openNodeSocket, clientId: 'a', clock: systemClock };
        const open = securedSockets({ ...options, onFailure: ({ reason }) => resolve(reason) });
        open({ host, port }, { connected: () => {}, data: () => {}, closed: () => {} });
      });
    expect(await failureWith([certify('stranger')])).toContain(`rejected the client's certificate "CN=stranger"`);
    await vi.waitFor(() => expect(lines.join()).toContain('"CN=stranger" is not trusted'), { timeout: 20_000 });
    expect(await failureWith([])).toContain('requires a client certificate');
    expect(await failureWith([good], '127.0.0.1')).toContain('"CN=localhost" is for another host');
  });

  test('with a weak certificate is refused by connect(), which does not blame the CA', async () => {
    const { port } = await start([sha1], { [SETTING]: 'true', 'ssl.client.auth': 'none' });
    await expect(connect(`localhost:${port}`, { ca: root.pem })).rejects.toThrow(/SHA-1, which is too weak\.$/);
  });
});

test('a refusal is explained if the first address of the host refused the connection', async () => {
  const server = createServer({ key: good.keyPem, cert: good.pem });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const addresses = [
    { address: '::1', family: 6 },
    { address: '127.0.0.1', family: 4 },
  ];
  const lookup = (_host, _options, done) => setImmediate(done, null, addresses);
  const { context } = httpsClientTls(storesOf([], [certify('other', { isCa: true })]), false);
  const socket = connectTls({ host: 'localhost', port: server.address().port, lookup, secureContext: context });
  explainRefusal(socket, context);
  await expect(once(socket, 'secureConnect')).rejects.toThrow('its CA "CN=root" is not in the trust store');
});

test('the properties of a client command take the setting', async () => {
  const folder = temporaryFolder('tls');
  onTestFinished(folder.remove);
  const [store, path] = [join(folder.path, 'store.pem'), join(folder.path, 'client.properties')];
  writeFileSync(store, small.keyPem + small.pem);
  const text = `security.protocol=SSL\nssl.keystore.type=PEM\nssl.keystore.location=${store.replaceAll('\\', '/')}\n`;
  writeFileSync(path, text);
  await expect(loadClientProperties({ propertiesFile: path, bootstrap: null, security: {} }, {})).rejects.toThrow(
    `${SETTING}=true`,
  );
  writeFileSync(path, `${text}${SETTING}=true`);
  expect((await loadClientProperties({ propertiesFile: path, bootstrap: null, security: {} }, {})).tls).not.toBeNull();
});

test("an identity provider's certificate is explained and allowed in the same way", async () => {
  const options = { key: sha1.keyPem, cert: sha1.pem, ciphers: 'DEFAULT:@SECLEVEL=0' };
  const server = createServer(options, (_request, response) => response.end('ok'));
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void server.close());
  const url = new URL(`https://localhost:${(server.address() as AddressInfo).port}`);
  const stores = storesOf([], [root]);
  const get = (isLenient: boolean) =>
    httpGet(url, () => httpsClientTls(stores, isLenient), new AbortController().signal);
  const post = (allowsWeakCertificates: boolean) =>
    httpPoster({ url, stores, allowsWeakCertificates, timeoutMs: 20_000 })({ headers: {}, body: '' });
  for (const send of [get, post]) await expect(send(false)).rejects.toThrow(/"CN=localhost" .* SHA-1.*ottla\.ssl/);
  expect([String(await get(true)), (await post(true)).body]).toEqual(['ok', 'ok']);
});
