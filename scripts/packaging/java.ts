// The Maven repository with the Java packages. Maven only compiles and archives, in a temporary copy of the sources,
// so that nothing is installed in ~/.m2 and no file of an earlier build gets into a jar.
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { crc32 } from 'node:zlib';
import { writeZip } from './archive-formats.ts';
import { manifest, root } from './checkout.ts';
import { runtimeWithCaches } from './code-caches.ts';
import { moveInto, readTree, type TreeFile, writeTree } from './file-tree.ts';
import { nodeVersionOf, PLATFORMS, type Platform } from './node-runtime.ts';

const sources = join(root, 'packages', 'java');

/** The group that the sources name. A release can choose another, but the Java packages keep their names. */
export const SOURCE_GROUP = 'dev.ottla';

export interface Artifact {
  readonly id: string;
  readonly version: string;
  readonly pom: string;
  /** The keys are the ends of the file names, such as `-sources.jar`. */
  readonly jars: Readonly<Record<string, Buffer>>;
}

export interface JavaInputs {
  /** The folders that `buildRuntime` and `buildNodeRuntime` have written. */
  readonly runtime: string;
  readonly nodeRuntimes: Readonly<Partial<Record<Platform, string>>>;
}

/** Where PackedFolder.java looks on the class path. */
const PACKED = 'dev/ottla/packed';

/** The conditions under which Maven selects each platform's Node.js. */
const ACTIVATIONS: Record<Platform, string> = {
  'linux-x64': '<name>linux</name><arch>amd64</arch>',
  'linux-arm64': '<name>linux</name><arch>aarch64</arch>',
  'darwin-x64': '<family>mac</family><arch>x86_64</arch>',
  'darwin-arm64': '<family>mac</family><arch>aarch64</arch>',
  'win-x64': '<family>windows</family><arch>amd64</arch>',
};

const textFile = (path: string, text: string): TreeFile => ({ path, content: Buffer.from(text) });

/** Returns the files with the index that PackedFolder.java reads. */
function packedFolder(name: string, files: readonly TreeFile[]): TreeFile[] {
  const hash = createHash('sha256');
  const lines = files.map(({ path, content, isExecutable }) => {
    const line = `${crc32(content)} ${content.length} ${isExecutable === true ? 'x' : '-'} ${path}`;
    hash.update(line).update(content);
    return line;
  });
  const index = textFile(`${name}.index`, [hash.digest('hex').slice(0, 16), ...lines].join('\n'));
  return moveInto(PACKED, [index, ...moveInto(name, files)]);
}

/** Changes the coordinates in a POM, or in the messages of a Java file. */
function withGroup(text: string, group: string): string {
  return text
    .replaceAll(`<groupId>${SOURCE_GROUP}<`, `<groupId>${group}<`)
    .replaceAll(`${SOURCE_GROUP}:ottla`, `${group}:ottla`);
}

/** Returns the path of an artifact's files in a repository, without the ends of their names. */
export function pathOf(group: string, { id, version }: Pick<Artifact, 'id' | 'version'>): string {
  return `${group.replaceAll('.', '/')}/${id}/${version}/${id}-${version}`;
}

export function filesOf(group: string, artifact: Artifact): TreeFile[] {
  const contents = { '.pom': Buffer.from(artifact.pom), ...artifact.jars };
  return Object.entries(contents).map(([suffix, content]) => ({ path: pathOf(group, artifact) + suffix, content }));
}

export function checksumsOf({ path, content }: TreeFile): TreeFile[] {
  return ['md5', 'sha1'].map((hash) => textFile(`${path}.${hash}`, createHash(hash).update(content).digest('hex')));
}

const nodeLicenses = (version: string): string => `<licenses>
    <license>
      <name>MIT</name>
      <url>https://github.com/nodejs/node/blob/v${version}/LICENSE</url>
      <comments>The file LICENSE in each jar also has the licences of the libraries in Node.js.</comments>
    </license>
  </licenses>`;

/** It has no parent, because it changes only with Node.js. */
function nodeArtifact(platform: Platform, folder: string): Artifact {
  const id = `ottla-node-${platform}`;
  const version = nodeVersionOf(platform);
  const files = readTree(folder).map((file) => ({ ...file, isExecutable: file.path !== 'LICENSE' }));
  const pom = `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>${SOURCE_GROUP}</groupId>
  <artifactId>${id}</artifactId>
  <version>${version}</version>
  <name>Node.js for Ottla on ${platform}</name>
  <description>The unmodified Node.js executable that runs Ottla.</description>
  ${nodeLicenses(version)}
</project>
`;
  return { id, version, pom, jars: { '.jar': writeZip(packedFolder(`node-${platform}`, files)) } };
}

function dependency(id: string, version: string, type = 'jar'): string {
  return `        <dependency>
          <groupId>${SOURCE_GROUP}</groupId>
          <artifactId>${id}</artifactId>
          <version>${version}</version>
          <type>${type}</type>
          <scope>runtime</scope>
        </dependency>
`;
}

const nodeDependency = (platform: Platform): string => dependency(`ottla-node-${platform}`, nodeVersionOf(platform));

function profile(id: string, activation: string, dependencies: string): string {
  return `    <profile>
      <id>node-${id}</id>
      <activation>${activation}</activation>
      <dependencies>
${dependencies}      </dependencies>
    </profile>
`;
}

/**
 * Gradle cannot select a dependency by platform, so it gets them all. It activates every profile that requires the
 * absence of a property, whereas Maven finds that `java.version` is set.
 */
function nodeProfiles(platforms: readonly Platform[]): string {
  const all = dependency('ottla-node-all', manifest.version, 'pom');
  return [
    ...platforms.map((platform) => profile(platform, `<os>${ACTIVATIONS[platform]}</os>`, nodeDependency(platform))),
    profile('all', '<property><name>!java.version</name></property>', all),
  ].join('');
}

/** It is an artifact of its own, so that one exclusion removes every platform. */
function allNodesArtifact(platforms: readonly Platform[]): Artifact {
  const pom = `<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>${SOURCE_GROUP}</groupId>
  <artifactId>ottla-node-all</artifactId>
  <version>${manifest.version}</version>
  <packaging>pom</packaging>
  <name>Node.js for Ottla on every platform</name>
  <description>Depends on every Node.js artifact, for build tools that cannot select one by platform.</description>
  ${nodeLicenses(nodeVersionOf('linux-x64'))}
  <dependencies>
${platforms.map(nodeDependency).join('')}  </dependencies>
</project>
`;
  return { id: 'ottla-node-all', version: manifest.version, pom, jars: {} };
}

function readPom(module: string): string {
  const path = join(sources, module, 'pom.xml');
  const pom = readFileSync(path, 'utf8');
  const version = /<version>(.*?)<\/version>/.exec(pom)?.[1];
  if (version !== manifest.version) {
    throw new Error(`${path} has version ${version}. Change it to ${manifest.version}, as in package.json.`);
  }
  return pom;
}

function runMaven(folder: string, hasJavadoc: boolean): void {
  // The goals are named, because the package phase would also resolve the dependencies of tests.
  const goals = ['resources:resources', 'compiler:compile', 'jar:jar', ...(hasJavadoc ? ['javadoc:jar'] : [])];
  const { status, error } = spawnSync('mvn', ['-q', '-B', ...goals], {
    cwd: folder,
    env: { MAVEN_OPTS: '-XX:TieredStopAtLevel=1 -XX:+UseSerialGC', ...process.env },
    stdio: ['ignore', 'inherit', 'inherit'],
    // On Windows, mvn is a batch file.
    shell: process.platform === 'win32',
  });
  if (error !== undefined) throw new Error(`Cannot run mvn (${error.message}). Install Maven and JDK 25 or later.`);
  if (status !== 0) throw new Error('Maven could not build packages/java. Its output is above.');
}

/** Returns each module's jars. */
function buildJars(
  modules: readonly string[],
  runtime: readonly TreeFile[],
  group: string,
  hasJavadoc: boolean,
): Map<string, Artifact['jars']> {
  const folder = mkdtempSync(join(tmpdir(), 'ottla-java-'));
  const resourcesOf = (module: string): string => join(folder, module, 'src', 'main', 'resources');
  try {
    cpSync(sources, folder, { recursive: true, filter: (path) => basename(path) !== 'target' });
    for (const { path, content } of readTree(folder)) {
      if (/\.(java|xml)$/.test(path)) writeTree(folder, [textFile(path, withGroup(content.toString(), group))]);
    }
    const license = { path: 'META-INF/LICENSE', content: readFileSync(join(root, 'LICENSE')) };
    for (const module of modules) writeTree(resourcesOf(module), [license]);
    const nodeVersions = PLATFORMS.map((platform) =>
      textFile(`${PACKED}/node-version-${platform}`, nodeVersionOf(platform)),
    );
    writeTree(resourcesOf('ottla'), [...packedFolder('ottla', runtime), ...nodeVersions]);
    runMaven(folder, hasJavadoc);
    const jarsOf = (module: string): Artifact['jars'] => {
      const built = join(folder, module, 'target', `${module}-${manifest.version}`);
      return {
        '.jar': readFileSync(`${built}.jar`),
        '-sources.jar': writeZip([license, ...readTree(join(folder, module, 'src', 'main', 'java'))]),
        ...(hasJavadoc && { '-javadoc.jar': readFileSync(`${built}-javadoc.jar`) }),
      };
    };
    return new Map(modules.map((module) => [module, jarsOf(module)]));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** On a platform that is not in `nodeRuntimes`, Maven selects no Node.js. */
export function buildArtifacts(
  options: JavaInputs & { readonly group: string; readonly hasJavadoc: boolean },
): Artifact[] {
  const { group, hasJavadoc } = options;
  const { version } = manifest;
  const nodeRuntimes = Object.entries(options.nodeRuntimes) as [Platform, string][];
  const platforms = nodeRuntimes.map(([platform]) => platform);
  const profiles = `<profiles>\n${nodeProfiles(platforms)}  </profiles>`;
  const parent = readPom('.');
  const modules = [...parent.matchAll(/<module>(.*?)<\/module>/g)].map((match) => match[1]!);
  const poms = new Map(modules.map((module) => [module, readPom(module).replace('<profiles/>', profiles)]));
  const jars = buildJars(modules, runtimeWithCaches(options.runtime, options.nodeRuntimes), group, hasJavadoc);
  return [
    { id: 'ottla-parent', version, pom: parent, jars: {} },
    ...modules.map((id) => ({ id, version, pom: poms.get(id)!, jars: jars.get(id)! })),
    allNodesArtifact(platforms),
    ...nodeRuntimes.map(([platform, folder]) => nodeArtifact(platform, folder)),
  ].map((artifact) => ({ ...artifact, pom: withGroup(artifact.pom, group) }));
}

/** Replaces `out` with a Maven repository. */
export async function buildJava(options: JavaInputs & { readonly out: string }): Promise<void> {
  const artifacts = buildArtifacts({ ...options, group: SOURCE_GROUP, hasJavadoc: false });
  const files = artifacts.flatMap((artifact) => filesOf(SOURCE_GROUP, artifact));
  rmSync(options.out, { recursive: true, force: true });
  writeTree(options.out, [...files, ...files.flatMap(checksumsOf)]);
}
