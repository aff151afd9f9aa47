/**
 * Finds a group that commits all of its input while chaos holds the output. A commit that merely advances proves nothing,
 * because a careful consumer with a timer also commits the records that it finished before the hold.
 */
import { quoted } from '../../../base/phrases.ts';
import { groupDetails } from '../../client/admin/groups.ts';
import type { Advice } from '../../public/delivery.ts';
import type { OutputHold } from '../chaos/output-hold.ts';
import { remember, type Sighting } from '../chaos/sighting.ts';
import type { TestkitNode } from '../link/cluster-links.ts';
import { inSession } from '../session.ts';
import type { ClientIdentity } from './libraries.ts';
import { remedyFor } from './remedies.ts';

const RUNS_MAX = 100;

export interface EarlyCommit {
  readonly clientId: string;
  readonly topic: string;
  readonly group: string;
}

/** The watches of the runs in which this broker has held output since the last reset. */
export class CommitWatches {
  all: CommitWatch[] = [];
}

interface Evidence {
  readonly hold: OutputHold;
  readonly committed: Map<string, number>;
  commit?: EarlyCommit;
  /** The end offsets of the partitions that had a lag after the hold began. Output can stem only from records below them. */
  ends?: (readonly [partition: string, offset: number])[];
}

export class CommitWatch {
  readonly #groups = new Set<string>();
  #evidence: Evidence | null = null;

  /** With a second group in the run, it is unknown whose output was held. */
  get finding(): EarlyCommit | null {
    if (this.#evidence === null || this.#groups.size > 1) return null;
    const { commit = null, committed, ends } = this.#evidence;
    return ends?.every(([partition, offset]) => (committed.get(partition) ?? 0) >= offset) ? commit : null;
  }

  saw(node: TestkitNode, { api, clientId, topic, group, offsets = [] }: Sighting, hold: OutputHold | null): void {
    if (group !== undefined && this.#groups.size < 2) this.#groups.add(group);
    // A hold is discarded if its writes turn out to be input.
    if (this.#evidence?.hold !== hold) this.#evidence = null;
    const [onlyGroup] = this.#groups;
    if (!hold?.isActive || onlyGroup === undefined || this.#groups.size > 1) return;
    this.#evidence ??= this.#start(node, hold, onlyGroup);
    if (api !== 'OffsetCommit' || topic === undefined) return;
    this.#evidence.commit = { clientId, topic, group: onlyGroup };
    for (const [partition, offset] of offsets) remember(this.#evidence.committed, partition, offset);
  }

  #start(node: TestkitNode, hold: OutputHold, group: string): Evidence {
    const watches = node.lasting(CommitWatches);
    if (!watches.all.includes(this)) watches.all = [...watches.all.slice(1 - RUNS_MAX), this];
    const evidence: Evidence = { hold, committed: new Map() };
    void inSession({ cluster: node.cluster, caller: 'owner' }, async (session) => {
      const { partitions } = await groupDetails(session, group);
      if (
        !hold.isActive ||
        !partitions.some(({ endOffset }) => endOffset) ||
        partitions.some(({ topic }) => topic === hold.first.topic)
      )
        return;
      evidence.ends = partitions
        .filter(({ lag }) => lag !== 0)
        .map(({ topic, partition, endOffset }) => [`${topic}-${partition}`, endOffset ?? Infinity]);
    }).catch((error: unknown) => node.logger.debug('could not read the offsets of a group', { error: String(error) }));
    return evidence;
  }
}

export function commitAdvice(
  { clientId, topic, group }: Pick<Advice, keyof EarlyCommit>,
  client: ClientIdentity | null,
): Advice {
  return {
    kind: 'commit-before-output',
    clientId,
    topic,
    group,
    evidence: `While chaos held the application's writes, client ${quoted(clientId)} committed all earlier records of ${topic}.`,
    risk: 'If those writes are the output of those records, a crash before their acknowledgement loses them.',
    setting: 'enable.auto.commit',
    remedy: remedyFor('commit-overtakes-output', client),
  };
}
