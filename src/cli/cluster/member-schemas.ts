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
import { requestOfMember } from './member-request.ts';

/** Every broker has the schemas and the seeds since its start. */
export interface SchemasCommand {
  readonly kind: 'schemas';
  readonly dataDir: string | null;
}

export type SchemasReport = { readonly kind: 'applied' } & (
  | { readonly content: StartupContent }
  | { readonly failure: string; readonly keys?: readonly string[] }
);

/** Runs in the supervisor. Rejects with a ClusterError. */
export async function requestSchemas(child: ChildProcess | null, dataDir: string | null): Promise<StartupContent> {
  const report = await requestOfMember<SchemasCommand, SchemasReport>(child, { kind: 'schemas', dataDir }, 'applied');
  if (report === null) throw new ClusterError('A broker exited while it registered the schemas.');
  if ('content' in report) return report.content;
  throw blame(new ClusterError(report.failure), ...(report.keys ?? []));
}

/** Runs in a broker. */
export async function applyOwnSchemas(node: TestkitNode, { dataDir }: SchemasCommand): Promise<SchemasReport> {
  try {
    return {
      kind: 'applied',
      content: await applySchemasIn(node.cluster, node.startup(), { logger: node.logger, dataDir }),
    };
  } catch (error) {
    return { kind: 'applied', failure: errorMessage(error), keys: blamedKeys(error) };
  }
}
