/** Reads the roots and exclusions of Protobuf files from buf.yaml (v1beta1, v1 or v2) or buf.work.yaml. */
import { dirname, join, resolve } from 'node:path';
import * as v from 'valibot';
import { fileExists, isFile } from '../../io/folder-files.ts';
import { readLimited } from '../../io/limited-read.ts';
import { YamlFile } from '../project/yaml-file.ts';
import { pathIn } from './exclusions.ts';

const FILE_BYTES_MAX = 1024 * 1024;

interface BufModule {
  readonly root: string;
  has(path: string): boolean;
}

/** Returns the nearest file in the folder or above it, within its Git repository. */
export function findBufFile(folder: string): string | undefined {
  const path = ['buf.work.yaml', 'buf.yaml'].map((name) => join(folder, name)).find(isFile);
  const isTop = fileExists(join(folder, '.git')) || resolve(folder) === resolve(folder, '..');
  return path !== undefined || isTop ? path : findBufFile(join(folder, '..'));
}

/** Throws an error that names the file. */
export function readBufModules(path: string): BufModule[] {
  const folder = dirname(path);
  const paths = v.nullish(v.array(v.string()), []);
  const shape = v.object({
    directories: paths,
    build: v.nullish(v.object({ roots: paths, excludes: paths }), {}),
    modules: v.nullish(v.array(v.object({ path: v.nullish(v.string(), '.'), includes: paths, excludes: paths })), []),
  });
  const json = new YamlFile(path, readLimited(path, FILE_BYTES_MAX)).read({});
  const result = v.safeParse(shape, typeof json === 'string' ? JSON.parse(json) : json, { abortEarly: true });
  if (!result.success) throw new Error(`${path}: ${v.getDotPath(result.issues[0]) ?? 'the file'} has the wrong type.`);
  const { directories, build, modules } = result.output;
  const moduleAt = (root: string, excludes: string[] = [], includes: string[] = []): BufModule => ({
    root: join(folder, root),
    has(file) {
      const contains = (each: string): boolean => pathIn(join(folder, each), file) !== null;
      return contains(root) && !excludes.some(contains) && (includes.length === 0 || includes.some(contains));
    },
  });
  if (path.endsWith('buf.work.yaml')) {
    return [...new Set(directories)].flatMap((root) => {
      const own = join(folder, root, 'buf.yaml');
      return isFile(own) ? readBufModules(own) : moduleAt(root);
    });
  }
  if (modules.length > 0) return modules.map((each) => moduleAt(each.path, each.excludes, each.includes));
  return (build.roots.length > 0 ? build.roots : ['.']).map((root) => moduleAt(root, build.excludes));
}
