/** The routes for the config and the mode of the registry, a context or a subject. */
import { quoted } from '../../../base/phrases.ts';
import { REGISTRY_ERRORS } from '../../client/schemas/error-codes.ts';
import { RegistryError } from '../registry-error.ts';
import type { RegistryState } from '../registry-state.ts';
import { notPermitted, requireValidScope, requireWritable, scopePhrase } from '../rules/write-checks.ts';
import { POLICY_REMEDY, policyProblem, readConfig, readMode } from '../store/registry-config.ts';
import { configRecords, modeRecords, type RegistryRecord, versionTombstones } from '../store/write-records.ts';
import { bodyOf, flag, type RegistryCall, type RegistryOutcome, readFields, reply, scopeOf } from './registry-call.ts';

export function getConfig(call: RegistryCall): RegistryOutcome {
  const scope = scopeOf(call);
  if (inherits(call)) return reply(call.state.effectiveConfig(scope));
  return reply(ownConfig(call, REGISTRY_ERRORS.configNotFound));
}

/** Merges the fields of the request into the stored config, and echoes them. */
export function putConfig(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const scope = scopeOf(call);
  requireValidScope(scope);
  const sent = readFields(REGISTRY_ERRORS.invalidConfig, () => readConfig(bodyOf(call), 'compatibility'));
  if (sent.alias) requireValidScope(sent.alias);
  const isPairChanged = (sent.compatibilityLevel ?? sent.compatibilityPolicy) !== undefined;
  const problem = isPairChanged ? policyProblem({ ...state.effectiveConfig(scope), ...sent }) : null;
  if (problem !== null) throw new RegistryError(REGISTRY_ERRORS.invalidConfig, `${problem} ${POLICY_REMEDY}`);
  requireWritable(call, scope);
  const stored = state.configs.get(scope) ?? {};
  const merged = { ...stored, ...sent };
  const records = JSON.stringify(merged) === JSON.stringify(stored) ? [] : configRecords(state, scope, merged);
  const { compatibilityLevel, ...others } = sent;
  return reply({ ...others, compatibility: compatibilityLevel }, records);
}

/** Replies with the config that was deleted. */
export function deleteConfig(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const scope = scopeOf(call);
  const old = isTopLevel(call) ? state.effectiveConfig(scope) : ownConfig(call, REGISTRY_ERRORS.subjectNotFound);
  requireWritable(call, scope);
  return reply(old, configRecords(state, scope, undefined));
}

export function getMode(call: RegistryCall): RegistryOutcome {
  const mode = inherits(call) ? call.state.effectiveMode(scopeOf(call)) : ownMode(call, REGISTRY_ERRORS.modeNotFound);
  return reply({ mode });
}

export function putMode(call: RegistryCall): RegistryOutcome {
  const { state } = call;
  const scope = scopeOf(call);
  requireValidScope(scope);
  const mode = readFields(REGISTRY_ERRORS.invalidMode, () => readMode(bodyOf(call)));
  if (state.modes.get(scope) === mode) return reply({ mode });
  const startsImport = mode === 'IMPORT' && state.effectiveMode(scope) !== 'IMPORT' && !flag(call, 'force');
  return reply({ mode }, [...(startsImport ? clearForImport(state, scope) : []), ...modeRecords(state, scope, mode)]);
}

export function deleteMode(call: RegistryCall): RegistryOutcome {
  const scope = scopeOf(call);
  const mode = isTopLevel(call) ? call.state.effectiveMode(scope) : ownMode(call, REGISTRY_ERRORS.subjectNotFound);
  return reply({ mode }, modeRecords(call.state, scope, undefined));
}

/** Requires a scope without live versions, and removes the soft-deleted ones, whose numbers the import may need. */
function clearForImport(state: RegistryState, scope: string): RegistryRecord[] {
  const versions = state.versionsIn(scope);
  const live = versions.find(({ deleted }) => !deleted);
  if (live !== undefined) {
    throw notPermitted(
      `Cannot import, because the subject ${quoted(live.subject)} has versions. Delete them, or add force=true.`,
    );
  }
  const inScope = new Set(versions);
  const isNeeded = versions.some((entry) => state.referrersOf(entry).some((referrer) => !inScope.has(referrer)));
  return isNeeded ? [] : versionTombstones(state, versions);
}

function isTopLevel(call: RegistryCall): boolean {
  return call.parameters.length === 0 || scopeOf(call) === '';
}

function inherits(call: RegistryCall): boolean {
  return isTopLevel(call) || flag(call, 'defaultToGlobal');
}

/** Clients expect a level in every config, so one that has none shows the level that applies. */
function ownConfig(call: RegistryCall, errorCode: number): object {
  const scope = scopeOf(call);
  const config = call.state.configs.get(scope);
  if (config === undefined) throw new RegistryError(errorCode, `${scopePhrase(scope)} has no config of its own.`);
  return { ...config, compatibilityLevel: call.state.effectiveConfig(scope).compatibilityLevel };
}

function ownMode(call: RegistryCall, errorCode: number): string {
  const scope = scopeOf(call);
  const mode = call.state.modes.get(scope);
  if (mode === undefined) throw new RegistryError(errorCode, `${scopePhrase(scope)} has no mode of its own.`);
  return mode;
}
