/** Changes settings with IncrementalAlterConfigs. */

import { quoted } from '../../base/phrases.ts';
import { ottlaConfigs } from '../../config/definitions/ottla-configs.ts';
import { isProviderSetting, likelySetting } from '../../config/definitions/setting-names.ts';
import { topicConfigs } from '../../config/definitions/topic-configs.ts';
import { configOperation } from '../../config/incremental-configs.ts';
import type { ConfigChanges } from '../../public/configs.ts';
import { TestkitError } from '../../public/errors.ts';
import {
  incrementalAlterConfigsRequest,
  incrementalAlterConfigsResponse,
} from '../../wire/schema/incremental-alter-configs.ts';
import { suggestion } from '../checked-input.ts';
import type { ClientSession } from '../client-session.ts';
import { assertSuccess } from '../request-errors.ts';
import { type ConfigTarget, definitionOf, isTopic, sendAbout } from './config-target.ts';

/** Applies all changes or none. `stored` has the names of the target's dynamic settings. */
export async function alterConfigs(
  session: ClientSession,
  target: ConfigTarget,
  changes: ConfigChanges,
  stored: Pick<ReadonlySet<string>, 'has'>,
): Promise<void> {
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
