/** Compares a new schema with the versions of its subject, as the subject's level demands. */
import { shortened } from '../../../base/phrases.ts';
import type { CompatibilityLevel } from '../../public/schemas.ts';
import { type Direction, type Incompatibility, SchemaError } from '../../schema-formats/parsed-schema.ts';
import type { RegistryCall } from '../routes/registry-call.ts';
import { propertyOf } from '../store/data-contracts.ts';
import { POLICY_REMEDY, policyProblem } from '../store/registry-config.ts';
import type { SchemaVersion } from '../store/schema-content.ts';
import type { Candidate } from './candidate.ts';
import { REQUEST_WEIGHT_MAX, versionPhrase } from './schema-loader.ts';

/** The limit on the problems that a response reports. */
const PROBLEMS_MAX = 50;
/** What a comparison at its format's limit adds to the work of the request. Small schemas can be costly to compare. */
const COMPARISON_WEIGHT = REQUEST_WEIGHT_MAX / 4;

export interface Conflict {
  readonly level: CompatibilityLevel;
  readonly problems: Incompatibility[];
  /** Has one message for each problem. */
  readonly messages: string[];
}

/** Returns the problems with the newest of `versions` that has any, or null if the candidate is compatible. */
export function findConflict(
  call: RegistryCall,
  candidate: Candidate,
  versions: readonly SchemaVersion[],
): Conflict | null {
  const config = call.state.effectiveConfig(candidate.subject);
  const { compatibilityLevel: level, compatibilityGroup: group } = config;
  const problem = policyProblem(config);
  if (problem !== null) {
    const problems = [{ path: '', rule: 'UNSUPPORTED_LEVEL', problem, remedy: POLICY_REMEDY }];
    return { level, problems, messages: [`${problem} ${POLICY_REMEDY}`] };
  }
  if (level === 'NONE') return null;
  const groupValue = group ? propertyOf(candidate.content.metadata, group) : undefined;
  const inGroup = group
    ? versions.filter(({ content }) => propertyOf(content.metadata, group) === groupValue)
    : versions;
  for (const older of level.endsWith('_TRANSITIVE') ? inGroup.toReversed() : inGroup.slice(-1)) {
    const found = compare(call, candidate, older, level).slice(0, PROBLEMS_MAX);
    if (found.length === 0) continue;
    return {
      level,
      problems: found.map(([, problem]) => problem),
      messages: found.map(([direction, { path, rule, problem, remedy }]) => {
        const place = path === '' ? '' : `${shortened(path, 500)}: `;
        return `${place}${problem} ${remedy} (${rule}, ${direction} check against version ${older.version})`;
      }),
    };
  }
  return null;
}

function compare(
  call: RegistryCall,
  candidate: Candidate,
  older: SchemaVersion,
  level: CompatibilityLevel,
): (readonly [Direction, Incompatibility])[] {
  const directions: Direction[] = [];
  if (!level.startsWith('FORWARD')) directions.push('backward');
  if (!level.startsWith('BACKWARD')) directions.push('forward');
  const { type } = older.content;
  if (type !== candidate.content.type) {
    const problem = `The old schema has the type ${type}, and the new one has ${candidate.content.type}.`;
    const remedy = `Keep the type ${type}, or use another subject.`;
    return [[directions[0]!, { path: '', rule: 'SCHEMA_TYPE_CHANGED', problem, remedy }]];
  }
  try {
    const { parsed } = call.loader.load(older);
    call.loader.spend(candidate.weight);
    const options = {
      isLenient: (call.state.effectiveConfig(candidate.subject).compatibilityPolicy ?? 'STRICT') !== 'STRICT',
      onWork: (fraction: number) => call.loader.spend(fraction * COMPARISON_WEIGHT),
    };
    return directions.flatMap((direction) =>
      candidate.parsed.incompatibilities(parsed, direction, options).map((problem) => [direction, problem] as const),
    );
  } catch (error) {
    if (!(error instanceof SchemaError)) throw error;
    throw new SchemaError(
      `It cannot be compared with ${versionPhrase(older)}. ${error.message} ` +
        'To skip the comparison, delete that version or set the compatibility level to NONE.',
    );
  }
}
