/** Waits until the brokers report changed settings, so that the next command of a script finds them in effect. */
import { TestkitError } from '../../public/errors.ts';
import type { ClientSession } from '../client-session.ts';
import { pollUntil } from '../polling.ts';
import { unlessUnreachable } from '../request-errors.ts';
import type { ConfigTarget } from './config-target.ts';
import { describeConfigs } from './describe-configs.ts';

const PROPAGATION_TIMEOUT_MS = 5000;

/** The changes are committed, so a broker that fails or lags is ignored. */
export async function configsPropagated(
  session: ClientSession,
  target: ConfigTarget,
  changes: readonly (readonly [string, string | null])[],
): Promise<void> {
  const hasChanges = async (nodeId: number): Promise<boolean> => {
    const entries = await describeConfigs(session, { ...target, nodeId }).catch(unlessUnreachable);
    if (entries === undefined) return true;
    return changes.every(([name, value]) => {
      const own = entries.find((entry) => entry.name === name && entry.source === target.kind);
      if (value === null) return own === undefined;
      return own !== undefined && (own.value === null || canonical(own.value) === canonical(value));
    });
  };
  const check = async (): Promise<string | null> => {
    const { brokers } = await session.client.metadata([]);
    const nodeIds = target.nodeId === null ? brokers.map(({ nodeId }) => nodeId) : [target.nodeId];
    return (await Promise.all(nodeIds.map(hasChanges))).includes(false) ? 'A broker has the old values.' : null;
  };
  try {
    await pollUntil(session, { goal: `the settings of ${target.title}`, timeoutMs: PROPAGATION_TIMEOUT_MS, check });
  } catch (error) {
    if (!(error instanceof TestkitError)) throw error;
  }
}

/** A broker reports the parsed value, such as `1.0` for `1`, or `compact,delete` for `compact, delete`. */
function canonical(value: string): string | number {
  return Number.isNaN(Number(value)) ? value.replace(/\s/g, '').toLowerCase() : Number(value);
}
