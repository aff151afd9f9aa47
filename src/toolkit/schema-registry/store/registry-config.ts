/** The config and the mode that the registry, a context or a subject can have. */
import { COMPATIBILITY_LEVELS } from '../../../base/compatibility-levels.ts';
import type { CompatibilityLevel } from '../../public/schemas.ts';
import { asMetadata, asRuleSet, type Metadata, type RuleSet } from './data-contracts.ts';
import { asBoolean, asOneOf, asString, definedFields, type Fields, optional } from './json-fields.ts';

/**
 * READONLY_OVERRIDE on a context makes its subjects read-only whatever their own modes are. With FORWARD, Confluent's
 * registry passes writes to another one. Ottla has no other, so it accepts them itself.
 */
const MODES = ['READWRITE', 'READONLY', 'READONLY_OVERRIDE', 'IMPORT', 'FORWARD'] as const;
/** The logical policies act as LENIENT. Confluent's registry adds the rules of Flink's and Iceberg's types to them. */
const COMPATIBILITY_POLICIES = ['STRICT', 'LENIENT', 'LOGICAL', 'LOGICAL_V3'] as const;

export type Mode = (typeof MODES)[number];

export interface RegistryConfig {
  /** The subject that requests for this one go to. */
  readonly alias?: string;
  readonly normalize?: boolean;
  readonly validateFields?: boolean;
  readonly validateRules?: boolean;
  readonly compatibilityLevel?: CompatibilityLevel;
  readonly compatibilityPolicy?: (typeof COMPATIBILITY_POLICIES)[number];
  /** The name of a metadata property. Only versions that agree in it are compared. */
  readonly compatibilityGroup?: string;
  readonly defaultMetadata?: Metadata;
  readonly overrideMetadata?: Metadata;
  readonly defaultRuleSet?: RuleSet;
  readonly overrideRuleSet?: RuleSet;
}

/** A request and a stored record have different names for the level. */
export function readConfig(fields: Fields, levelField: 'compatibility' | 'compatibilityLevel'): RegistryConfig {
  return definedFields({
    alias: optional(fields, 'alias', asString),
    normalize: optional(fields, 'normalize', asBoolean),
    validateFields: optional(fields, 'validateFields', asBoolean),
    validateRules: optional(fields, 'validateRules', asBoolean),
    compatibilityLevel: optional(fields, levelField, asOneOf(COMPATIBILITY_LEVELS)),
    compatibilityPolicy: optional(fields, 'compatibilityPolicy', asOneOf(COMPATIBILITY_POLICIES)),
    compatibilityGroup: optional(fields, 'compatibilityGroup', asString),
    defaultMetadata: optional(fields, 'defaultMetadata', asMetadata),
    overrideMetadata: optional(fields, 'overrideMetadata', asMetadata),
    defaultRuleSet: optional(fields, 'defaultRuleSet', asRuleSet),
    overrideRuleSet: optional(fields, 'overrideRuleSet', asRuleSet),
  });
}

export function readMode(fields: Fields): Mode {
  return asOneOf(MODES)(fields['mode'], 'mode');
}

/** Says why the policy and the level of an effective config do not go together, or returns null. */
export function policyProblem({
  compatibilityPolicy: policy,
  compatibilityLevel: level = 'BACKWARD',
}: RegistryConfig): string | null {
  if (!policy?.startsWith('LOGICAL') || /^(BACKWARD|FULL)/.test(level)) return null;
  return `The compatibilityPolicy ${policy} cannot be combined with the level ${level}.`;
}

export const POLICY_REMEDY = 'Choose a BACKWARD or FULL level, or the policy STRICT or LENIENT.';
