// Checks a bundle by Maven Central's rules: https://central.sonatype.org/publish/requirements/
// Only Central can check that the uploader owns the group, and that a key server has the public key.
import { unzipSync } from 'fflate';
import { checksumsOf, pathOf, SOURCE_GROUP } from '../packaging/java.ts';
import { isSignatureOf } from './signatures.ts';

const MAX_BUNDLE_SIZE = 1_000_000_000;

const REQUIRED = [
  'name',
  'description',
  'url',
  'licenses/license/name',
  'licenses/license/url',
  'developers/developer/name',
  'scm/connection',
  'scm/developerConnection',
  'scm/url',
];

type Files = ReadonlyMap<string, Buffer>;

interface Expected {
  readonly group: string;
  readonly isSigned: boolean;
  /** The artifacts that an earlier release has published, as `pathOf` returns them. */
  readonly published: readonly string[];
}

function unzip(zip: Buffer, wanted = /[^/]$/): Files {
  const entries = Object.entries(unzipSync(zip, { filter: ({ name }) => wanted.test(name) }));
  return new Map(entries.map(([path, bytes]) => [path, Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)]));
}

/** Returns the text at a path of child elements, or ''. In a POM, no element contains another of its own name. */
function textAt(xml: string, path: string): string {
  const child = (parent: string, name: string): string =>
    [...parent.matchAll(/<([\w.-]+)(?:\s[^>]*)?>(.*?)<\/\1>/gs)].find((match) => match[1] === name)?.[2] ?? '';
  return path
    .split('/')
    .reduce(child, xml.replace(/<!--.*?-->/gs, ''))
    .trim();
}

function* pomProblems(path: string, files: Files, { group, published }: Expected): Generator<string> {
  const projectAt = (base: string): string => textAt(String(files.get(`${base}.pom`) ?? ''), 'project');
  const base = path.slice(0, -'.pom'.length);
  const pom = projectAt(base);
  const coordinate = (name: string): string => textAt(pom, name) || textAt(pom, `parent/${name}`);
  const version = coordinate('version');
  const targetOf = (xml: string): string =>
    pathOf(textAt(xml, 'groupId'), {
      id: textAt(xml, 'artifactId'),
      version: textAt(xml, 'version').replace(/\$\{project\.version\}/, version),
    });

  if (coordinate('groupId') !== group) yield `is not in the group ${group}`;
  if (base !== pathOf(group, { id: textAt(pom, 'artifactId'), version })) yield 'is not at the path of its coordinates';
  if (published.includes(base)) yield 'is already published';
  if (pom.includes('-SNAPSHOT</version>')) yield 'names a snapshot version';
  const parent = projectAt(targetOf(textAt(pom, 'parent')));
  for (const field of REQUIRED) {
    const inherited = field === 'name' ? '' : textAt(parent, field);
    if (textAt(pom, field) + inherited === '') yield `has no ${field}`;
  }
  for (const suffix of textAt(pom, 'packaging') === 'pom' ? [] : ['.jar', '-sources.jar', '-javadoc.jar']) {
    if (!files.has(base + suffix)) yield `has no ${suffix} file`;
  }
  for (const [, , xml = ''] of pom.matchAll(/<(parent|dependency)>(.*?)<\/\1>/gs)) {
    const [id, target] = [textAt(xml, 'artifactId'), targetOf(xml)];
    if (textAt(xml, 'version') === '') yield `has no version for ${id}`;
    else if (id.startsWith('ottla') && !files.has(`${target}.pom`) && !published.includes(target)) {
      yield `needs ${target}.pom, which is neither in the bundle nor published`;
    }
  }
}

function* jarProblems(path: string, files: Files, { group }: Expected): Generator<string> {
  if (!files.has(path.replace(/(-sources|-javadoc)?\.jar$/, '.pom'))) yield 'has no POM';
  try {
    for (const [name, content] of unzip(files.get(path)!, /\.(class|java|html)$/)) {
      const others = content.toString('latin1').replaceAll(`${group}:ottla`, '');
      if (others.includes(`${SOURCE_GROUP}:ottla`)) yield `names the group ${SOURCE_GROUP} in ${name}`;
    }
  } catch {
    yield 'is not a zip file';
  }
}

function* fileProblems(path: string, files: Files, expected: Expected): Generator<string> {
  const content = files.get(path)!;
  if (!/\.(pom|jar)$/.test(path)) {
    if (!files.has(/^(.*)\.(md5|sha1|asc)$/.exec(path)?.[1] ?? '')) yield 'belongs to no artifact';
    return;
  }
  for (const checksum of checksumsOf({ path, content })) {
    if (!files.get(checksum.path)?.equals(checksum.content))
      yield `has no valid ${checksum.path.slice(path.length)} file`;
  }
  if (expected.isSigned && !isSignatureOf(content, String(files.get(`${path}.asc`) ?? '')))
    yield 'has no valid signature';
  yield* path.endsWith('.pom') ? pomProblems(path, files, expected) : jarProblems(path, files, expected);
}

/** Returns a sentence for each broken rule. */
export function bundleProblems(bundle: Buffer, expected: Expected): string[] {
  if (bundle.length > MAX_BUNDLE_SIZE) return [`The bundle has ${bundle.length} bytes, but the limit is 1 GB.`];
  const files = unzip(bundle);
  if (files.size === 0) return ['The bundle is empty.'];
  return [...files.keys()].flatMap((path) =>
    [...fileProblems(path, files, expected)].map((text) => `${path} ${text}.`),
  );
}
