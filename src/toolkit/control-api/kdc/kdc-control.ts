import type { KdcChange, KdcStatus } from '../../public/kerberos.ts';

/** Controls the test KDC, which runs in this process or in the supervisor of the cluster. */
export interface KdcControl {
  /** The caller has validated the change. An empty change only reads the status. */
  change(change: KdcChange): Promise<KdcStatus>;
  /** Restores the default settings, and starts the KDC if it is stopped. */
  reset(): Promise<void>;
  /** The KDC calls this when it refuses a request. The cause contains names that the client chose. */
  onRefusal: (cause: string) => void;
}
