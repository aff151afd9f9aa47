/**
 * The shortcuts: every case in which Ottla spares a client a wait or an error of a healthy Apache Kafka. Fixes of Kafka's
 * bugs are not among them. `npm run docs` writes the manual's list from this table.
 */

interface Shortcut {
  readonly name: string;
  readonly on: string;
  readonly off: string;
  /** The settings whose defaults make up the shortcut. Any other part of it checks `NodeConfig.hasShortcuts`. */
  readonly settings?: readonly string[];
}

export const SHORTCUTS: readonly Shortcut[] = [
  {
    name: 'First requests',
    on: 'A request waits for an auto-created topic, a coordinator or a producer id.',
    off: "It gets Kafka's retriable error.",
  },
  {
    name: 'Visibility of topics and ACLs',
    on: 'A new topic or ACL can be used when its creation returns.',
    off: 'Its first use fails.',
    settings: ['ottla.instant.visibility.enable'],
  },
  {
    name: 'Consecutive transactions',
    on: "A new transaction waits for the previous one's markers.",
    off: 'It gets CONCURRENT_TRANSACTIONS until they are written.',
  },
  {
    name: 'Failover',
    on: "A killed broker's partitions get new leaders [quickly](../guides/cluster.md), and a local cluster has short timeouts.",
    off: "They get them when the broker's session expires, after about 9 seconds.",
    settings: [
      'broker.session.timeout.ms',
      'broker.heartbeat.interval.ms',
      'controller.quorum.election.timeout.ms',
      'controller.quorum.election.backoff.max.ms',
    ],
  },
  {
    name: 'Registration',
    on: 'A killed broker can start again at once.',
    off: 'Its start waits for the old session to expire.',
  },
  {
    name: 'Repeated SCRAM nonce',
    on: 'librdkafka before 2.6.1 logs in with SCRAM.',
    off: 'It is refused, unless [old clients](../guides/emulation.md#old-clients) are served.',
  },
  {
    name: 'Rejoin',
    on: 'A group member whose client has ended is removed when another joins.',
    off: 'It keeps its partitions until its session expires.',
    settings: ['ottla.fast.rejoin.enable'],
  },
  {
    name: 'Fetch waits',
    on: "A group member's empty fetch ends after 500 ms.",
    off: 'It waits as long as the client requested.',
    settings: ['ottla.fetch.max.wait.ms'],
  },
  {
    name: 'Initial rebalance delay',
    on: 'A new classic or streams group is assigned at once.',
    off: 'It waits 3 seconds for more members.',
    settings: ['group.initial.rebalance.delay.ms', 'group.streams.initial.rebalance.delay.ms'],
  },
  {
    name: 'Eager assignment',
    on: 'A member of a share or streams group sends heartbeats sooner while it awaits an assignment.',
    off: 'It waits for the whole heartbeat interval.',
  },
  {
    name: 'Old versions',
    on: 'The request versions that Kafka 4.0 removed are served.',
    off: 'They are refused, unless a release before 4.0 is emulated.',
    settings: ['ottla.old.clients.enable'],
  },
  {
    name: 'Tiered settings',
    on: 'A topic may have `remote.storage.enable=true` on a broker without tiered storage.',
    off: 'It gets INVALID_CONFIG.',
    settings: ['remote.log.storage.system.enable'],
  },
];

export function dropShortcuts(defaults: Map<string, string>): void {
  for (const name of SHORTCUTS.flatMap(({ settings = [] }) => settings)) defaults.delete(name);
}
