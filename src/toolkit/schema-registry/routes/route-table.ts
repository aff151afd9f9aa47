/** The routes of the registry's REST API, and the access that each needs. */
import { SCHEMA_TYPES } from '../store/schema-content.ts';
import { deleteConfig, deleteMode, getConfig, getMode, putConfig, putMode } from './configure.ts';
import { deleteContext, deleteSubject, deleteVersion } from './delete.ts';
import { getByGuid, getById, getTextById, listIdsOfGuid, listSubjectsOfId, listVersionsOfId } from './read-ids.ts';
import {
  getByMetadata,
  getVersion,
  getVersionText,
  listContexts,
  listReferrers,
  listSchemas,
  listSubjects,
  listVersions,
} from './read-subjects.ts';
import { checkCompatibility, lookUp, register } from './register.ts';
import { type RegistryCall, type RegistryOutcome, reply } from './registry-call.ts';

export type RegistryAccess = 'read' | 'write' | 'admin';

type Route = readonly [access: RegistryAccess, handle: (call: RegistryCall) => RegistryOutcome];

/** Maps a path, in which `*` is one segment, to its methods. */
const PATHS: Readonly<Record<string, Readonly<Record<string, Route>>>> = {
  '': { GET: ['read', () => reply({})], POST: ['read', () => reply({})] },
  'schemas/ids/*': { GET: ['read', getById] },
  'schemas/ids/*/schema': { GET: ['read', getTextById] },
  'schemas/ids/*/subjects': { GET: ['read', listSubjectsOfId] },
  'schemas/ids/*/versions': { GET: ['read', listVersionsOfId] },
  'schemas/guids/*': { GET: ['read', getByGuid] },
  'schemas/guids/*/ids': { GET: ['read', listIdsOfGuid] },
  'schemas/types': { GET: ['read', () => reply(SCHEMA_TYPES)] },
  schemas: { GET: ['read', listSchemas] },
  subjects: { GET: ['read', listSubjects] },
  'subjects/*': { POST: ['read', lookUp], DELETE: ['admin', deleteSubject] },
  'subjects/*/metadata': { GET: ['read', getByMetadata] },
  'subjects/*/versions': { GET: ['read', listVersions], POST: ['write', register] },
  'subjects/*/versions/*': { GET: ['read', getVersion], DELETE: ['admin', deleteVersion] },
  'subjects/*/versions/*/schema': { GET: ['read', getVersionText] },
  'subjects/*/versions/*/referencedby': { GET: ['read', listReferrers] },
  'compatibility/subjects/*/versions': { POST: ['read', checkCompatibility] },
  'compatibility/subjects/*/versions/*': { POST: ['read', checkCompatibility] },
  config: { GET: ['read', getConfig], PUT: ['admin', putConfig], DELETE: ['admin', deleteConfig] },
  'config/*': { GET: ['read', getConfig], PUT: ['write', putConfig], DELETE: ['write', deleteConfig] },
  mode: { GET: ['read', getMode], PUT: ['admin', putMode], DELETE: ['admin', deleteMode] },
  'mode/*': { GET: ['read', getMode], PUT: ['admin', putMode], DELETE: ['admin', deleteMode] },
  contexts: { GET: ['read', listContexts] },
  'contexts/*': { DELETE: ['admin', deleteContext] },
  'v1/metadata/id': { GET: ['read', getScope] },
  // This is the release of Confluent's registry whose behaviour the routes follow.
  'v1/metadata/version': { GET: ['read', () => reply({ version: '8.4.2', commitId: 'ottla' })] },
  // Serializers ask for the subjects that are associated with a topic, and fall back to the topic's name.
  'associations/resources/*/*': { GET: ['read', () => reply([])] },
};

function getScope({ clusterId }: RegistryCall): RegistryOutcome {
  return reply({
    scope: { path: [], clusters: { 'kafka-cluster': clusterId, 'schema-registry-cluster': 'schema-registry' } },
  });
}

let patterns: (readonly [pattern: string[], methods: Readonly<Record<string, Route>>])[] | undefined;

export interface RouteMatch {
  /** Undefined if the path does not have the method. */
  readonly route: Route | undefined;
  readonly methods: readonly string[];
  readonly parameters: readonly string[];
}

export function matchRoute(method: string, segments: readonly string[]): RouteMatch | null {
  for (const [pattern, methods] of allPatterns()) {
    if (pattern.length !== segments.length) continue;
    if (!pattern.every((part, index) => part === '*' || part === segments[index])) continue;
    const name = method === 'HEAD' ? 'GET' : method;
    return {
      route: Object.hasOwn(methods, name) ? methods[name] : undefined,
      methods: Object.keys(methods),
      parameters: segments.filter((_, index) => pattern[index] === '*'),
    };
  }
  return null;
}

export function isFirstSegment(segment: string): boolean {
  return segment !== 'v1' && allPatterns().some(([pattern]) => pattern[0] === segment);
}

function allPatterns(): NonNullable<typeof patterns> {
  patterns ??= Object.entries(PATHS).map(([path, methods]) => [path.split('/').filter(Boolean), methods]);
  return patterns;
}

/** Lists the routes, each with `*` for a parameter. */
export function allRegistryRoutes(): { readonly method: string; readonly path: string }[] {
  return Object.entries(PATHS).flatMap(([path, methods]) =>
    Object.keys(methods).map((method) => ({ method, path: `/${path}` })),
  );
}
