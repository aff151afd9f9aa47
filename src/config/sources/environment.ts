/**
 * Maps `KAFKA_…` variables to settings in the same way as the container images. In a variable's name, `_` stands for a
 * dot, `__` for an underscore and `___` for a dash. For example, both `KAFKA_LOG_RETENTION_MS=1` and Bitnami's
 * `KAFKA_CFG_LOG_RETENTION_MS=1` set `log.retention.ms=1`.
 */

import { isImageVariable } from '../containers/image-variables.ts';
import type { ConfigFindings, GivenSettings } from './given-settings.ts';

export type Environment = Readonly<Record<string, string | undefined>>;

const PREFIX = 'KAFKA_';
const BITNAMI_PREFIX = 'KAFKA_CFG_';

export function givenInEnvironment(environment: Environment): GivenSettings {
  const given: GivenSettings = new Map();
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !variable.startsWith(PREFIX) || isImageVariable(variable)) continue;
    const name = settingName(variable);
    // As in Bitnami's image, a `KAFKA_CFG_…` variable takes precedence over the `KAFKA_…` variable for the same
    // setting.
    if (name === '' || given.get(name)?.typed.startsWith(BITNAMI_PREFIX) === true) continue;
    given.set(name, { text, source: 'environment', typed: variable, place: variable });
  }
  return given;
}

/** Warns about each variable that loses against another spelling of the same setting with a different value. */
export function warnOfOverriddenVariables(
  environment: Environment,
  given: GivenSettings,
  findings: ConfigFindings,
): void {
  for (const [variable, text] of Object.entries(environment)) {
    if (text === undefined || !variable.startsWith(PREFIX) || isImageVariable(variable)) continue;
    const name = settingName(variable);
    const winner = given.get(name);
    if (winner === undefined || winner.text.trim() === text.trim()) continue;
    // The values are left out, because they may be secret.
    findings.warn(`${variable} is ignored, because ${winner.typed} sets ${name} too, to a different value`);
  }
}

export function settingName(variable: string): string {
  const rest = variable.slice((variable.startsWith(BITNAMI_PREFIX) ? BITNAMI_PREFIX : PREFIX).length);
  // The replacements are in the same order as in the official image, which matters for four or more underscores.
  const name = rest.toLowerCase().replaceAll('_', '.').replaceAll('...', '-').replaceAll('..', '_');
  // Bitnami's image keeps the underscore in the listener names SASL_SSL and SASL_PLAINTEXT.
  return variable.startsWith(BITNAMI_PREFIX) ? name.replace(/sasl\.(ssl|plaintext)/g, 'sasl_$1') : name;
}

export function isBitnami(given: GivenSettings): boolean {
  return [...given.values()].some(({ typed }) => typed.startsWith(BITNAMI_PREFIX));
}
