/** Client metrics subscriptions (KIP-714): effective values and validation. */
import { javaSplit } from '../base/java-split.ts';
import { shortened } from '../base/phrases.ts';
import { compileExpression, ExpressionError } from '../base/re2.ts';
import { estimateCost } from '../base/re2-cost.ts';
import { ConfigError, findKey } from './config-key.ts';
import type { ConfigProblem } from './config-problem.ts';
import { elementsOf, type ParsedValue, parseConfig, resolve } from './config-value.ts';
import { clientMetricsConfigs } from './definitions/client-metrics-configs.ts';

type Configs = ReadonlyMap<string, string>;

export function effectiveClientMetricsConfigs(configs: Configs): ReadonlyMap<string, ParsedValue> {
  return new Map(Object.keys(clientMetricsConfigs).map((name) => [name, resolve(clientMetricsConfigs, name, configs)]));
}

/** The client attributes that a subscription can match on. */
export const matchParameters = [
  'client_instance_id',
  'client_id',
  'client_software_name',
  'client_software_version',
  'client_source_address',
  'client_source_port',
] as const;
export type MatchParameter = (typeof matchParameters)[number];

/** A `match` config may list any number of patterns, and each is compiled. */
const MATCH_WORK_MAX = 20_000;

export function validateClientMetricsConfigs(
  subscription: string,
  configs: ReadonlyMap<string, string | null>,
): ConfigProblem | null {
  if (subscription === '') return { error: 'INVALID_REQUEST', message: 'A client metrics subscription needs a name.' };
  for (const name of configs.keys()) {
    if (findKey(clientMetricsConfigs, name) === undefined) {
      return { error: 'INVALID_REQUEST', message: `${name} is not a config of client metrics subscriptions.` };
    }
  }
  try {
    for (const [name, text] of configs) parseConfig(name, findKey(clientMetricsConfigs, name)!, text);
  } catch (error) {
    if (error instanceof ConfigError) return { error: 'INVALID_CONFIG', message: error.message };
    throw error;
  }
  const interval = configs.get('interval.ms');
  if (interval !== undefined && interval !== null) {
    const intervalMs = Number(interval.trim());
    if (intervalMs < 100 || intervalMs > 3_600_000) {
      return {
        error: 'INVALID_REQUEST',
        message: `interval.ms cannot be ${intervalMs}. Use a value from 100 to 3600000 (1 hour).`,
      };
    }
  }
  try {
    parseMatch(configs.get('match') ?? '');
    return null;
  } catch (error) {
    if (error instanceof ConfigError) return { error: 'INVALID_CONFIG', message: error.message };
    throw error;
  }
}

/** Parses a subscription's configs, which were validated when they were stored. */
export function clientMetricsSubscription(configs: Configs): {
  readonly metrics: readonly string[];
  readonly intervalMs: number;
  readonly match: ReadonlyMap<MatchParameter, (value: string) => boolean>;
} {
  const effective = effectiveClientMetricsConfigs(configs);
  const metrics = effective.get('metrics')?.value;
  return {
    metrics: Array.isArray(metrics) ? metrics : [],
    intervalMs: Number(effective.get('interval.ms')?.value),
    match: parseMatch(configs.get('match') ?? ''),
  };
}

/**
 * Parses a subscription's `match` config into one predicate per client attribute. A pattern must match the attribute's
 * entire value. If an attribute has two patterns, the last one wins. Throws ConfigError.
 */
export function parseMatch(text: string): Map<MatchParameter, (value: string) => boolean> {
  const patterns = new Map<MatchParameter, (value: string) => boolean>();
  let work = 0;
  for (const pattern of elementsOf(text)) {
    const { size, parsing } = estimateCost(pattern);
    if (work > MATCH_WORK_MAX) {
      throw new ConfigError(
        `The match patterns exceed the limit of ${MATCH_WORK_MAX} RE2 instructions in total. Use fewer or simpler ones.`,
      );
    }
    work += Math.max(size, parsing);
    const parsed = parsePattern(pattern);
    if (parsed === null) {
      throw new ConfigError(
        `The match pattern "${shortened(pattern)}" is not valid. Write attribute=regex, where the attribute is one of ${matchParameters.join(', ')}.`,
      );
    }
    patterns.set(parsed.parameter, parsed.matches);
  }
  return patterns;
}

/**
 * Parses `name=regex`. The pattern is matched against text that clients send, so it is compiled with RE2, which does
 * not backtrack. A backtracking match could block the event loop.
 */
function parsePattern(
  pattern: string,
): { readonly parameter: MatchParameter; readonly matches: (value: string) => boolean } | null {
  const parts = javaSplit(pattern, '=');
  if (parts.length !== 2) return null;
  const parameter = matchParameters.find((known) => known === parts[0]!.trim());
  if (parameter === undefined) return null;
  try {
    const matches = compileExpression(parts[1]!.trim());
    return { parameter, matches: (value) => matchesUnlessTooLong(matches, value) };
  } catch (error) {
    if (!(error instanceof ExpressionError)) throw error;
    throw new ConfigError(`The match pattern "${shortened(pattern)}" is not valid: ${error.message}. Use RE2 syntax.`);
  }
}

/** A client whose attribute is too long for the pattern is left out of the subscription. */
function matchesUnlessTooLong(matches: (value: string) => boolean, value: string): boolean {
  try {
    return matches(value);
  } catch (error) {
    if (error instanceof ExpressionError) return false;
    throw error;
  }
}
