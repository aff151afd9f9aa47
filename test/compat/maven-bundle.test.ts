// Signs and checks bundles of tiny artifacts with a throwaway key. release-command.test.ts builds the real artifacts.
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { strFromU8, strToU8, unzipSync, zipSync } from 'fflate';
import { afterAll, beforeAll, describe, expect, onTestFinished, test, vi } from 'vitest';
import { checkMavenInputs, writeBundle } from '../../scripts/release/maven.ts';
import { bundleProblems } from '../../scripts/release/maven-rules.ts';
import { runOrThrow, temporaryFolder } from '../support/processes.ts';
import { firstMissing, suiteTitle } from '../support/toolchain.ts';

const missing = await firstMissing([{ what: 'gnupg', command: 'gpg-agent', args: ['--version'] }]);
const title = missing === null ? 'Maven bundle' : suiteTitle('Maven bundle', { kind: 'missing', what: missing });

const group = 'com.example';
const signingKey = 'release@example.com';
const NODE_ID = 'ottla-node-linux-x64';
const NODE_VERSION = '24.0.0';
const NODE = `com/example/${NODE_ID}/${NODE_VERSION}/${NODE_ID}-${NODE_VERSION}`;
const MAIN = 'com/example/ottla/1.0/ottla-1.0';

const jarWith = (text: string) => Buffer.from(zipSync({ 'A.class': strToU8(text) }, { mtime: '2020-01-02' }));
const coordinates = (id: string, version: string) =>
  `<groupId>${group}</groupId><artifactId>${id}</artifactId><version>${version}</version>`;

function artifacts(version: string, node = 'node') {
  const about =
    '<name>N</name><description>D</description><licenses><license><name>L</name><url>U</url></license></licenses>';
  const dependencies = `<dependencies><dependency>${coordinates(NODE_ID, NODE_VERSION)}</dependency></dependencies>`;
  const jars = { '.jar': jarWith(''), '-sources.jar': jarWith(''), '-javadoc.jar': jarWith('') };
  return [
    { id: 'ottla', version, pom: `<project>${coordinates('ottla', version)}${about}${dependencies}</project>`, jars },
    {
      id: NODE_ID,
      version: NODE_VERSION,
      pom: `<project>${coordinates(NODE_ID, NODE_VERSION)}${about}</project>`,
      jars: { '.jar': jarWith(node) },
    },
  ];
}

describe.skipIf(missing !== null)(title, { timeout: 120_000 }, () => {
  const home = temporaryFolder('gpg');
  const release = { repository: 'https://example.com/a&b/ottla', group, out: join(home.path, 'out') };
  const read = (name: string) => unzipSync(readFileSync(join(release.out, name)));
  const stopAgent = () => runOrThrow('gpgconf', ['--homedir', home.path, '--kill', 'gpg-agent']);
  let first: Record<string, Uint8Array>;

  beforeAll(async () => {
    vi.stubEnv('GNUPGHOME', home.path);
    vi.stubEnv('MAVEN_GPG_PASSPHRASE', 'two words');
    const options = ['--homedir', home.path, '--batch', '--pinentry-mode', 'loopback', '--passphrase', 'two words'];
    await runOrThrow('gpg', [...options, '--quick-generate-key', signingKey, 'ed25519', 'sign']);
    await writeBundle(artifacts('1.0'), { ...release, signingKey });
    first = read('bundle.zip');
  }, 120_000);
  afterAll(async () => {
    await stopAgent();
    vi.unstubAllEnvs();
    home.remove();
  });

  function problemsWith(changes: Record<string, Uint8Array | null>, expected = {}): string {
    const files = Object.entries({ ...first, ...changes }).filter(([, content]) => content !== null);
    const bundle = Buffer.from(zipSync(Object.fromEntries(files)));
    return bundleProblems(bundle, { group, isSigned: false, published: [], ...expected }).join('\n');
  }

  /** Serves the first release, and responds with `status` for other files. */
  async function publish(status = 404): Promise<string> {
    const server = createServer(({ url }, response) => {
      const content = first[url!.slice(1)];
      response.writeHead(content === undefined ? status : 200, { connection: 'close' }).end(content);
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
  }

  test('every artifact has four files with checksums and signatures, and the metadata comes from the address', () => {
    const names = [MAIN, NODE]
      .flatMap((base) => ['.pom', '.jar', '-sources.jar', '-javadoc.jar'].map((end) => base + end))
      .flatMap((name) => ['', '.md5', '.sha1', '.asc'].map((end) => name + end));
    expect(Object.keys(first).sort()).toEqual(names.sort());
    expect(strFromU8(first[`${MAIN}.jar.asc`])).toMatch(/^-----BEGIN PGP SIGNATURE/);
    expect(strFromU8(first[`${NODE}.pom`])).toContain('<connection>scm:git:https://example.com/a&amp;b/ottla.git<');
    expect(strFromU8(first[`${NODE}.pom`])).toContain('<name>a&amp;b</name>');
  });

  test.each([
    ['has no -javadoc.jar', `${NODE}-javadoc.jar`, null],
    ['has no -sources.jar', `${MAIN}-sources.jar`, null],
    ['has no valid .md5', `${MAIN}.pom.md5`, null],
    ['has no valid .sha1', `${MAIN}.jar.sha1`, strToU8('0')],
    ['has no POM', `${MAIN}.pom`, null],
    ['neither in the bundle nor published', `${NODE}.pom`, null],
    ['is not a zip file', `${MAIN}.jar`, strToU8('text')],
    ['names the group dev.ottla in A.class', `${MAIN}.jar`, jarWith('Add dev.ottla:ottla-spring.')],
    ['belongs to no artifact', 'com/example/ottla/maven-metadata.xml', strToU8('')],
  ])('the checker reports "%s"', (message, path, content) => {
    expect(problemsWith({ [path]: content })).toContain(message);
  });

  test.each([
    ['has no name', /<name>N<\/name>/, '<!--$&-->'],
    ['has no description', />D</, '> <'],
    ['has no url', /<url>.*?<\/url>/, ''],
    ['has no licenses', /<licenses>.*<\/licenses>/, ''],
    ['has no developers', /<developer>.*<\/developer>/s, ''],
    ['has no scm', /<scm>.*<\/scm>/s, ''],
    ['has no version for', `<version>${NODE_VERSION}</version>`, ''],
    ['is not in the group', group, 'dev.ottla'],
    ['is not at the path', '1.0', '1.1'],
  ])('the checker reports a POM that %s', (message, from, to) => {
    const pom = strFromU8(first[`${MAIN}.pom`]).replace(from, to);
    expect(problemsWith({ [`${MAIN}.pom`]: strToU8(pom) })).toContain(`${MAIN}.pom ${message}`);
  });

  test('the checker reports wrong and missing signatures, a second upload and the size', () => {
    const changes = { [`${MAIN}.jar.asc`]: first[`${MAIN}.pom.asc`], [`${NODE}.jar.asc`]: null };
    expect(problemsWith(changes, { isSigned: true })).toBe(
      `${MAIN}.jar has no valid signature.\n${NODE}.jar has no valid signature.`,
    );
    expect(problemsWith({}, { published: [NODE] })).toBe(`${NODE}.pom is already published.`);
    const large = Buffer.allocUnsafe(1e9 + 1);
    expect(bundleProblems(large, { group, isSigned: false, published: [] }).join()).toContain('1 GB');
  });

  test('an invalid or unsigned release leaves no bundle.zip', async () => {
    await expect(writeBundle(artifacts('1-SNAPSHOT'), { ...release, signingKey })).rejects.toThrow('snapshot version');
    expect(existsSync(join(release.out, 'bundle.zip'))).toBe(false);
    expect((await writeBundle(artifacts('1.0'), release)).join()).toContain('unsigned');
    expect(existsSync(join(release.out, 'bundle.zip'))).toBe(false);
  });

  test('a later release omits the published Node.js, and reports a difference in it', async () => {
    const later = { ...release, published: await publish() };
    expect((await writeBundle(artifacts('1.1'), later)).join()).not.toContain('differs');
    expect(Object.keys(read('unsigned.zip')).join()).not.toContain(NODE_ID);
    expect(existsSync(join(release.out, 'repository', `${NODE}.jar`))).toBe(true);
    expect((await writeBundle(artifacts('1.1', 'changed'), later)).join()).toContain('differs');
    await expect(writeBundle(artifacts('1.0'), later)).rejects.toThrow('com.example:ottla:1.0 is already published');
    await writeBundle(artifacts('1.0'), { ...release, published: `${later.published}empty` });
    expect(Object.keys(read('unsigned.zip'))).toContain(`${NODE}.jar`);
  });

  test.each([200, 403, 503])('status %i without a checksum does not count as unpublished', async (status) => {
    const published = await publish(status);
    await expect(writeBundle(artifacts('1.1'), { ...release, published })).rejects.toThrow(`HTTP status ${status}`);
  });

  test('a wrong key or passphrase is reported before the build', async () => {
    expect(() => checkMavenInputs({ ...release, signingKey: 'other@example.com' })).toThrow('Cannot sign');
    // The agent caches the right passphrase.
    await stopAgent();
    vi.stubEnv('MAVEN_GPG_PASSPHRASE', 'wrong');
    expect(() => checkMavenInputs({ ...release, signingKey })).toThrow('MAVEN_GPG_PASSPHRASE');
  });
});
