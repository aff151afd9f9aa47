/** The effective configs of one share group. They are read at each use, so a change applies to running consumers. */
export interface ShareSettings {
  /** `share.record.lock.duration.ms` */
  readonly lockDurationMs: number;
  /** `share.delivery.count.limit` */
  readonly deliveryCountLimit: number;
  /** `share.partition.max.record.locks` */
  readonly inFlightLimit: number;
  /** `share.renew.acknowledge.enable` */
  readonly allowsRenewal: boolean;
  /** True if `share.isolation.level` is `read_committed`. */
  readonly readsCommitted: boolean;
  /** `share.auto.offset.reset`. A number is the duration of `by_duration` in milliseconds. */
  readonly offsetReset: 'earliest' | 'latest' | number;
}
