/** Compares a request with the matchers of a rule, and explains a near miss. */
import { closestName } from '../../../base/closest-name.ts';
import { quoted } from '../../../base/phrases.ts';
import type { FaultRule } from '../../public/faults.ts';
import { SUBJECT_KEYS, type Subject, type SubjectKey } from './request-subjects.ts';

export interface SeenRequest {
  readonly api: string;
  readonly clientId: string;
  readonly nodeId: number;
  subjects(): readonly Subject[];
}

export interface NearMiss {
  /** Smaller is nearer. It is 0 for a request that matched, but was not hit. */
  readonly distance: number;
  /** A clause that begins with the request. */
  readonly text: string;
}

/** The `api` of the rules that affect the schema registry. No other rule does. */
export const REGISTRY_API = 'SchemaRegistry';
export const MATCHER_KEYS = ['api', ...SUBJECT_KEYS, 'clientId', 'nodeId'] as const;
const REQUEST_KEYS = ['api', 'clientId', 'nodeId'] as const;

/** Returns the subjects that match. The list is empty if the request does not match. */
export function matchingSubjects(rule: FaultRule, request: SeenRequest): readonly Subject[] {
  if (REQUEST_KEYS.some((key) => rule[key] !== undefined && rule[key] !== request[key])) return [];
  return request
    .subjects()
    .filter((subject) => SUBJECT_KEYS.every((key) => rule[key] === undefined || rule[key] === subject[key]));
}

/** Describes how a request misses the rule, if it comes nearer than `best`. Otherwise returns `best`. */
export function nearerMiss(rule: FaultRule, request: SeenRequest, best: NearMiss | null): NearMiss | null {
  let distance = best?.distance ?? Number.POSITIVE_INFINITY;
  let nearest: Subject | null = null;
  const ofRequest = sum(REQUEST_KEYS.map((key) => distanceOf(key, rule[key], request[key])));
  if (ofRequest >= distance) return best;
  const keys = SUBJECT_KEYS.filter((key) => rule[key] !== undefined);
  // Comparing names is expensive, and a request can repeat a name for thousands of partitions.
  const known = new Map(keys.map((key) => [key, new Map<unknown, number>()]));
  const distanceIn = (subject: Subject, key: SubjectKey): number => {
    const [distances, actual] = [known.get(key)!, subject[key]];
    return distances.getOrInsertComputed(actual, () => distanceOf(key, rule[key], actual));
  };
  for (const subject of request.subjects()) {
    const total = ofRequest + sum(keys.map((key) => distanceIn(subject, key)));
    if (total < distance) [distance, nearest] = [total, subject];
  }
  if (nearest === null) return best;
  const seen = { ...request, ...nearest };
  const reasons = MATCHER_KEYS.flatMap((key) => {
    const [wanted, actual] = [rule[key], seen[key]];
    if (wanted === undefined || wanted === actual) return [];
    return actual === undefined ? `it names no ${key}` : `its ${key} is ${shown(actual)}, not ${shown(wanted)}`;
  });
  return { distance, text: `${requestText(request, nearest)}, but ${reasons.join(', and ')}` };
}

/** Returns a noun phrase, such as `the Produce request of client "app" to broker 1 (topic "orders", partition 0)`. */
export function requestText({ api, clientId, nodeId }: Omit<SeenRequest, 'subjects'>, subject: Subject): string {
  if (api === REGISTRY_API) return `a call of the schema registry on broker ${nodeId}`;
  const names = SUBJECT_KEYS.flatMap((key) => (subject[key] === undefined ? [] : `${key} ${shown(subject[key])}`));
  const named = names.length === 0 ? '' : ` (${names.join(', ')})`;
  return `the ${api} request of client ${quoted(clientId)} to broker ${nodeId}${named}`;
}

export function ruleText(rule: FaultRule): string {
  const fields = Object.entries(rule).flatMap(([key, value]) => (value === undefined ? [] : `${key}: ${shown(value)}`));
  return `{ ${fields.join(', ')} }`;
}

/** Another API is further away than another name, and a name that looks like a typing mistake is nearest. */
function distanceOf(key: keyof FaultRule, wanted: string | number | undefined, actual: typeof wanted): number {
  if (wanted === undefined || wanted === actual) return 0;
  if (key === 'api') return 6;
  if (actual === undefined) return 5;
  return typeof wanted === 'string' && wanted.length < 256 && closestName(wanted, [String(actual)]) !== null ? 3 : 4;
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, number) => total + number, 0);
}

function shown(value: unknown): string {
  return typeof value === 'string' ? quoted(value) : String(value);
}
