// The bundle that is uploaded to Maven Central.
import { createHash } from 'node:crypto';
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import { writeZip } from '../packaging/archive-formats.ts';
import { type TreeFile, writeTree } from '../packaging/file-tree.ts';
import { type Artifact, buildArtifacts, checksumsOf, filesOf, type JavaInputs, pathOf } from '../packaging/java.ts';
import { bundleProblems } from './maven-rules.ts';
import { sign } from './signatures.ts';

export interface MavenRelease {
  /** The public address of the source repository. The POMs name its owner as the developer. */
  readonly repository: string;
  readonly group: string;
  readonly out: string;
  /** `--signing-key`: the ID of a secret key of GnuPG. Its passphrase, if any, is read from MAVEN_GPG_PASSPHRASE. */
  readonly signingKey?: string | undefined;
  /** `--maven-published`: the URL of the Maven repository with earlier releases. The bundle omits its Node.js artifacts. */
  readonly published?: string | undefined;
}

const isNode = ({ id }: Artifact): boolean => id.startsWith('ottla-node-') && id !== 'ottla-node-all';

/** Every POM gets its own copy, because Maven appends the module's name to an inherited address. */
function metadata(repository: string): string {
  const { origin, hostname, pathname } = new URL(repository);
  const path = pathname.replace(/(\.git)?\/*$/, '').replaceAll('&', '&amp;');
  const owner = /^\/([^/]+)\//.exec(path)?.[1];
  return `
  <url>${origin}${path}</url>
  <developers>
    <developer>
      <name>${owner ?? hostname}</name>
      <url>${origin}/${owner ?? ''}</url>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${origin}${path}.git</connection>
    <developerConnection>scm:git:${origin}${path}.git</developerConnection>
    <url>${origin}${path}</url>
  </scm>`;
}

function forCentral(artifact: Artifact, repository: string): Artifact {
  const pom = artifact.pom.replace('</description>', (tag) => tag + metadata(repository));
  if (!isNode(artifact)) return { ...artifact, pom };
  // Central requires both jars even without Java code, and accepts a README in them.
  const readme = `This artifact has no Java code. The source and the manual of Node.js are at https://nodejs.org/dist/v${artifact.version}/.\n`;
  const jar = writeZip([{ path: 'README.md', content: Buffer.from(readme) }]);
  return { ...artifact, pom, jars: { ...artifact.jars, '-sources.jar': jar, '-javadoc.jar': jar } };
}

/** Returns null only if the repository reports that it lacks the file. */
async function publishedSha1(published: string, path: string): Promise<string | null> {
  const url = `${published.replace(/\/+$/, '')}/${path}.sha1`;
  try {
    const response = await fetch(url, { signal: AbortSignal.timeout(60_000) });
    const sha1 = /^[0-9a-f]{40}\b/.exec(await response.text())?.[0];
    if (response.status === 404) return null;
    if (response.ok && sha1 !== undefined) return sha1;
    throw new Error(`HTTP status ${response.status} without a checksum`);
  } catch (error) {
    const { message } = ((error as Error).cause ?? error) as Error;
    throw new Error(`Cannot read ${url} (${message}). Check --maven-published, or try again.`);
  }
}

/** Returns the Node.js artifacts that are published, and adds to `notes`. Central never replaces a version. */
async function findPublished(
  artifacts: readonly Artifact[],
  { group, published }: MavenRelease,
  notes: string[],
): Promise<Artifact[]> {
  const versions = [...new Set(artifacts.filter(isNode).map(({ version }) => version))].join(' or ');
  if (published === undefined) {
    notes.push(
      `Not checked: whether Central already has Node.js ${versions}, which it accepts only once. After the first release, use --maven-published.`,
    );
    return [];
  }
  const found: Artifact[] = [];
  for (const artifact of artifacts) {
    const sha1 = await publishedSha1(published, pathOf(group, artifact) + (isNode(artifact) ? '.jar' : '.pom'));
    if (sha1 === null) continue;
    const fact = `${group}:${artifact.id}:${artifact.version} is already published`;
    if (!isNode(artifact)) throw new Error(`${fact}, and cannot be replaced. Release a new version.`);
    const isSame = sha1 === createHash('sha1').update(artifact.jars['.jar']!).digest('hex');
    const warning = ' The published jar differs from this build. If users need the change, upgrade Node.js.';
    notes.push(`${fact}, so the bundle omits it.${isSame ? '' : warning}`);
    found.push(artifact);
  }
  if (found.length === 0) notes.push(`${published} has no Node.js ${versions} in ${group}, so the bundle has it.`);
  return found;
}

/**
 * Replaces `out` with `repository/`, from which projects can resolve every artifact, and `bundle.zip`, the one file
 * to upload. Without a key, that file is `unsigned.zip`. Throws if a rule is broken, and returns notes to print.
 */
export async function writeBundle(artifacts: readonly Artifact[], release: MavenRelease): Promise<string[]> {
  const { group, out, signingKey } = release;
  const isSigned = signingKey !== undefined;
  const notes = isSigned
    ? ['Not checked: that a key server has the public key.']
    : ['Maven Central rejects the bundle, because it is unsigned. Use --signing-key.'];
  rmSync(out, { recursive: true, force: true });
  const omitted = await findPublished(artifacts, release, notes);

  const uploads: TreeFile[] = [];
  for (const artifact of artifacts) {
    const files = filesOf(group, forCentral(artifact, release.repository)).flatMap((file) => [
      file,
      ...checksumsOf(file),
      ...(isSigned ? [{ path: `${file.path}.asc`, content: sign(file.content, signingKey) }] : []),
    ]);
    writeTree(join(out, 'repository'), files);
    if (!omitted.includes(artifact)) uploads.push(...files);
  }
  // The jars are already compressed.
  const bundle = Buffer.from(
    zipSync(Object.fromEntries(uploads.map((file) => [file.path, file.content])), { level: 0 }),
  );
  const problems = bundleProblems(bundle, { group, isSigned, published: omitted.map((node) => pathOf(group, node)) });
  if (problems.length > 0) throw new Error(`The bundle for Maven Central is invalid:\n${problems.join('\n')}`);
  writeTree(out, [{ path: isSigned ? 'bundle.zip' : 'unsigned.zip', content: bundle }]);
  return [
    `Passed: Central's rules for POMs, jars, checksums${isSigned ? ', signatures' : ''} and size (${uploads.length} files, ${Math.ceil(bundle.length / 1e6)} MB).`,
    ...notes,
    "Not checked: your account's monthly limits, from which a release of this size is likely to need an exemption.",
  ];
}

/** Throws if an input is unusable, so that nobody waits for a build that must fail. */
export function checkMavenInputs({ signingKey, published }: MavenRelease): void {
  if (published?.startsWith('file:')) throw new Error('--maven-published must be an https: or http: URL.');
  if (signingKey !== undefined) sign(Buffer.alloc(0), signingKey);
}

export async function releaseMaven(release: MavenRelease & JavaInputs): Promise<string[]> {
  checkMavenInputs(release);
  return writeBundle(buildArtifacts({ ...release, hasJavadoc: true }), release);
}
