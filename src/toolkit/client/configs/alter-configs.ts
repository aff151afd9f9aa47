/** Changes settings with IncrementalAlterConfigs. */

import { quoted } from '../../../base/phrases.ts';
import { ottlaConfigs } from '../../../config/definitions/ottla-configs.ts';
import { isProviderSetting, likelySetting } from '../../../config/definitions/setting-names.ts';
import { configOperation } from '../../../config/incremental-configs.ts';
import { errorName } from '../../../wire/errors.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../../wire/schema/incremental-alter-configs.ts';
import type { ConfigChanges } from '../../public/configs.ts';
import { TestkitError } from '../../public/errors.ts';
import { suggestion } from '../checked-input.ts';
import type { ClientSession } from '../client-session.ts';
import type { ClusterClient } from '../cluster-client.ts';
import { olderReleaseError } from '../missing-apis.ts';
import { assertSuccess } from '../request-errors.ts';
import { configsPropagated } from './config-propagation.ts';
import { brokerTarget, type ConfigTarget, definitionOf, nullIfDenied, sendAbout, tableOf } from './config-target.ts';
import { describeConfigs } from './describe-configs.ts';

/** Applies all changes or none, and resolves when the running brokers have them. */
export async function alterConfigs(
  session: ClientSession,
  target: ConfigTarget,
  changes: ConfigChanges,
): Promise<null> {
  const { client } = session;
  const configs = Object.entries(changes).map(
    ([name, value]) => [name, value === null ? null : String(value)] as const,
  );
  for (const [name, value] of configs) {
    const problem = nameProblem(target, name);
    if (problem !== null && !(await isKnownToBroker(session, target, name, value === null))) {
      throw new TestkitError('OTTLA_INVALID_ARGUMENT', problem);
    }
  }
  const action = (): string => `change the settings of ${target.title}`;
  await client.retrying(() => sendConfigChanges(client, target.nodeId, [{ ...target.resource, configs }], action));
  await (session.metadataPropagated?.() ?? configsPropagated(session, target, configs));
  return null;
}

export interface ResourceChanges {
  readonly resourceType: number;
  readonly resourceName: string;
  /** The names with their new values. Null removes a setting. */
  readonly configs: readonly (readonly [string, string | null])[];
}

/**
 * Sends one request, to any broker if `nodeId` is null, and throws if a resource fails. `actionOf` completes the error's
 * sentence "Could not …".
 */
export async function sendConfigChanges(
  client: ClusterClient,
  nodeId: number | null,
  changes: readonly ResourceChanges[],
  actionOf: (resourceName: string) => string,
): Promise<void> {
  const { SET, DELETE } = configOperation;
  const resources = changes.map(({ resourceType, resourceName, configs }) => ({
    resourceType,
    resourceName,
    configs: configs.map(([name, value]) => ({ name, value, configOperation: value === null ? DELETE : SET })),
  }));
  const exchange = { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse };
  const { responses } = await sendAbout(client, nodeId, exchange, { body: { resources } });
  for (const result of responses) {
    const action = actionOf(result.resourceName);
    // Before 4.0, a group is an unknown resource type. Only the message distinguishes that from other invalid requests.
    if (errorName(result.errorCode) === 'INVALID_REQUEST' && /resource type/i.test(result.errorMessage ?? ''))
      throw olderReleaseError(action, '4.0');
    assertSuccess(action, result);
  }
}

/** A broker accepts any unknown name for the sake of plugins, which would hide a misspelling. */
function nameProblem(target: ConfigTarget, name: string): string | null {
  const table = tableOf(target);
  if (table === null && Object.hasOwn(ottlaConfigs, name))
    return `${name} needs a restart. Set it when the broker starts.`;
  if (definitionOf(target, name) !== undefined) return null;
  if (table !== null)
    return `There is no ${target.kind} setting ${quoted(name)}.${suggestion(name, Object.keys(table))}`;
  if (isProviderSetting(name)) return null;
  const likely = likelySetting(name);
  return `There is no broker setting ${quoted(name)}.${likely === null ? '' : ` Did you mean ${quoted(likely)}?`}`;
}

/**
 * Another client may have stored a setting with an unknown name, and it must be possible to remove that. Another release
 * of Apache Kafka may also have settings that Ottla's tables lack.
 */
async function isKnownToBroker(
  session: ClientSession,
  target: ConfigTarget,
  name: string,
  isRemoval: boolean,
): Promise<boolean> {
  const { resourceType, resourceName } = target.resource;
  const stored = session.client.insight?.home?.dynamicConfigs(resourceType, resourceName);
  if (isRemoval && stored?.has(name)) return true;
  // The cluster-wide default lists only what is set, whereas a broker lists all its settings.
  const [broker] = target.kind === 'cluster' ? (await session.client.metadata([])).brokers : [];
  const entryOf = async (described: ConfigTarget) =>
    (await describeConfigs(session, described).catch(nullIfDenied))?.find((each) => each.name === name);
  const entry = (await entryOf(target)) ?? (broker && (await entryOf(await brokerTarget(session, broker.nodeId))));
  // A broker reports a name that it does not know as sensitive.
  return entry !== undefined && (!entry.sensitive || (isRemoval && entry.source === target.kind));
}
