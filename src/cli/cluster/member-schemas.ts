/**
 * Applies the startup's schemas in a cluster whose brokers run in other processes. The supervisor has no login for the
 * registry's HTTP routes, so it asks a broker over the IPC channel.
 */
import type { ChildProcess } from 'node:child_process';
import { blame, blamedKeys } from '../../base/blame.ts';
import { errorMessage } from '../../base/error-text.ts';
import { ClusterError } from '../../local/cluster-layout.ts';
import { applySchemasIn } from '../../node/startup-seeds.ts';
import type { TestkitNode } from '../../toolkit/control-api/link/cluster-links.ts';
import type { StartupContent } from '../../toolkit/control-api/seeds/startup-schemas.ts';

/** Every broker has the schemas and the seeds since its start. */
export interface SchemasCommand {
  readonly kind: 'schemas';
}

export type SchemasReport = { readonly kind: 'applied' } & (
  | { readonly content: StartupContent }
  | { readonly failure: string; readonly keys?: readonly string[] }
);

/** Runs in the supervisor. Rejects with a ClusterError. */
export function requestSchemas(child: ChildProcess | null): Promise<StartupContent> {
  return new Promise((resolve, reject) => {
    const onExit = (): void => reject(new ClusterError('A broker exited while it registered the schemas.'));
    if (child === null) return onExit();
    child.once('close', onExit);
    child.on('message', (report: SchemasReport) => {
      // The broker's other reports are for the supervisor.
      if (report.kind !== 'applied') return;
      if ('content' in report) resolve(report.content);
      else reject(blame(new ClusterError(report.failure), ...(report.keys ?? [])));
    });
    // Sending fails if the process has just exited, which `onExit` reports.
    child.send({ kind: 'schemas' } satisfies SchemasCommand, () => undefined);
  });
}

/** Runs in a broker. */
export async function applyOwnSchemas(node: TestkitNode): Promise<SchemasReport> {
  try {
    return { kind: 'applied', content: await applySchemasIn(node.cluster, node.startup(), node.logger) };
  } catch (error) {
    return { kind: 'applied', failure: errorMessage(error), keys: blamedKeys(error) };
  }
}
