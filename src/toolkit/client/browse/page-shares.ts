/**
 * A partition that ends with many old timestamps, as after a replay, would be missing from a newest-first list until the merge
 * reaches that time, although it has newer records below them. Each page therefore reserves its last rows for such partitions.
 */
import type { Scan, ScanRange } from './scan.ts';
import type { Peak, TopicLog } from './topic-log.ts';

interface Share extends Peak {
  /** The rows that the partition may still claim in this page. */
  rows: number;
}

export class PageShares {
  readonly #shares = new Map<number, Share>();

  static async of(log: TopicLog, ranges: readonly ScanRange[], limit: number): Promise<PageShares> {
    const shares = new PageShares();
    const unread = ranges.filter(({ startOffset, endOffset }) => startOffset < endOffset);
    if (unread.length < 2) return shares;
    const peaks = await log.peaks(unread.map(({ partition }) => partition));
    // Half of an even share leaves the order of timestamps alone where the merge takes from all partitions anyway.
    const rows = Math.ceil(limit / unread.length / 2);
    for (const { partition, startOffset } of unread) {
      const peak = peaks.get(partition);
      if (peak !== undefined && peak.offset >= startOffset) shares.#shares.set(partition, { ...peak, rows });
    }
    return shares;
  }

  /** Returns the scans to which the page's last `rowsLeft` rows belong, if any. `next` is the choice of the merge. */
  claimants(scans: readonly Scan[], next: Scan, rowsLeft: number): Scan[] {
    const passedOver = scans.filter(({ partition, offset }) => {
      const share = this.#shares.get(partition);
      return share !== undefined && share.rows > 0 && share.offset < offset && share.timestamp > next.timestamp;
    });
    const claimed = passedOver.reduce((sum, { partition }) => sum + this.#shares.get(partition)!.rows, 0);
    return claimed >= rowsLeft ? passedOver : [];
  }

  countRow({ partition }: Scan): void {
    const share = this.#shares.get(partition);
    if (share !== undefined) share.rows--;
  }
}
