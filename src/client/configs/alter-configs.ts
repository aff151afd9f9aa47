/** Changes settings with IncrementalAlterConfigs. */

import { unlessAborted } from '../../base/abortable-waits.ts';
import { ottlaConfigs } from '../../config/definitions/ottla-configs.ts';
import { isProviderSetting, likelySetting } from '../../config/definitions/setting-names.ts';
import { topicConfigs } from '../../config/definitions/topic-configs.ts';
import { configOperation } from '../../config/incremental-configs.ts';
import type { Session } from '../../control-api/session.ts';
import { awaitMetadata } from '../../control-api/time/advance-steps.ts';
import type { ConfigChanges } from '../../public/configs.ts';
import { TestkitError } from '../../public/errors.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../wire/schema/incremental-alter-configs.ts';
import { quoted, suggestion } from '../checked-input.ts';
import { assertSuccess } from '../request-errors.ts';
import { type ConfigTarget, definitionOf, isTopic, sendAbout } from './config-target.ts';

const PROPAGATION_TIMEOUT_MS = 5000;

/** Applies all changes or none, and resolves when the running brokers have them. */
export async function alterConfigs(session: Session, target: ConfigTarget, changes: ConfigChanges): Promise<null> {
  const { resourceType, resourceName } = target.resource;
  const stored = session.cluster.home.image().configs.resource(resourceType, resourceName);
  const configs = Object.entries(changes).map(([name, value]) => {
    // Another client may have stored a setting with an unknown name, and it must be possible to remove that.
    if (value !== null || !stored.has(name)) assertChangeable(target, name);
    return value === null
      ? { name, configOperation: configOperation.DELETE, value }
      : { name, configOperation: configOperation.SET, value: String(value) };
  });
  await session.client.retrying(async () => {
    const { responses } = await sendAbout(
      session,
      target,
      { request: incrementalAlterConfigsRequest, response: incrementalAlterConfigsResponse },
      { body: { resources: [{ ...target.resource, configs }], validateOnly: false } },
    );
    assertSuccess(`change the settings of ${target.title}`, responses[0]!);
  });
  await unlessAborted(propagated(session), session.signal);
  return null;
}

/** A broker accepts any unknown name for the sake of plugins, which would hide a misspelling. */
function assertChangeable(target: ConfigTarget, name: string): void {
  if (!isTopic(target) && Object.hasOwn(ottlaConfigs, name)) {
    throw new TestkitError('OTTLA_INVALID_ARGUMENT', `${name} needs a restart. Set it when the broker starts.`);
  }
  if (definitionOf(target, name) !== undefined || (!isTopic(target) && isProviderSetting(name))) return;
  const likely = isTopic(target) ? null : likelySetting(name);
  const hint = isTopic(target)
    ? suggestion(name, Object.keys(topicConfigs))
    : likely === null
      ? ''
      : ` Did you mean ${quoted(likely)}?`;
  const kind = isTopic(target) ? 'topic' : 'broker';
  throw new TestkitError('OTTLA_INVALID_ARGUMENT', `There is no ${kind} setting ${quoted(name)}.${hint}`);
}

/** Waits until every broker has the newest metadata of any. The change is committed, so a broker's failure is ignored. */
async function propagated({ cluster }: Session): Promise<void> {
  const reach = (offset: number): Promise<number[]> =>
    Promise.all(
      cluster.brokerIds().map((nodeId) =>
        cluster.call(nodeId, awaitMetadata, { offset }, PROPAGATION_TIMEOUT_MS).catch((error: unknown) => {
          if (error instanceof TestkitError) return 0;
          throw error;
        }),
      ),
    );
  await reach(Math.max(0, ...(await reach(0))));
}
