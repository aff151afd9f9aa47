// Assigns modules to the parts of the bundle. A part is compiled and run when code first reads one of its exports, so the
// source imports it like any other module. Two rules follow, and the build checks both: the core's top-level code must not
// use a part, and the top-level code of two parts must not use each other.

import { STARTUP_SCHEMAS } from './precompile-codecs.js';

/** The first match applies. A pattern names a file without its extension, a folder, or a package as `npm/NAME`. */
const PARTS = {
  // Everything that no pattern matches is in the core too. These are the exceptions in the folders of other parts.
  core: [
    'apis/(admin/(cluster-changes|topic-service|within-timeout)|events/topic-events)',
    'apis/pipeline/(client-quotas|forwarded-requests|request-monitor)',
    `wire/schema/(${STARTUP_SCHEMAS.join('|')}|(?!.*(group|share|offset|transaction-log)).*-record|producer-snapshot)`,
    'cli/v8-flags',
    'toolkit/control-api/(backend|kdc/refusals|seeds/(seed-journal|startup-work))',
    'releases/emulation/emulated-release',
    'toolkit/public/(?!chaos-handle|client-configs|copied-record|definition|operations|paused-calls).*',
    'npm/(crc-32|@exodus)',
    'releases/old-clients/removed-versions',
    'security/(authorization/(acl-types|permissions)|tokens/delegation-tokens)',
  ],
  // The first request of any client loads this part.
  requests: [
    'apis/(index|handler|api-versions|metadata|produce|fetch|init-producer-id|list-offsets|pipeline|events|evidence)',
    'apis/admin/(cluster-service|.*-topic-creation)',
    'apis/shared/(fetch-cap|configs-view|authorized-operations|metadata-view|current-leader|item-access|topic-names)',
    'coordinator/(?!group|share-state|transaction).*',
    'coordinator/(.*-(service|coordinator)|transaction/marker-waits)',
    'coordinator/(group/share/share-(group-offsets|state-driver|commands)|share-state/(log-pruning|share-state|commands))',
    'coordinator/group/streams/description/streams-descriptions',
    'share-delivery/(share-(delivery|events|sessions)|dead-letter/dead-letter-writer)',
    'base/(re2.*|retry-watch)',
    'log/log-(reader|reads|validator)',
    'net/(connection|frame-decoder|http-connection)',
    'node/(broker-apis|broker-coordinators|dead-letter-parts|share-state-parts|settings/.*(group|share).*)',
    'peers/(remote-.*|routed-share-state|transaction-markers|end-offsets|new-leaders|broker-producer|coalesced-requests)',
    'replication/(append-records|committed-batches|coordinator-partitions|fetch-records|fetch-session|idle-partitions|session-partition|offset-waits|partition-offsets|producer-ids|transactions)',
    'wire/(schema/.*|message-framing|records/(batch-rewriter|record-summary))',
  ],
  races: ['apis/races'],
  compression: ['wire/records/((gzip|lz4|snappy|zstd).*|byte-window|record-stream|large-record|wasm-module|xx-hash32)'],
  'share-groups': ['share-delivery', 'coordinator/(share-state|group/share)', 'apis/.*share-.*'],
  'streams-groups': ['coordinator/group/streams', 'apis/streams-.*'],
  'consumer-groups': [
    'coordinator/group/(consumer/(?!embedded-protocol).*|modern|group-migration)',
    'apis/consumer-.*',
  ],
  groups: [
    'coordinator/group',
    'apis/((join|sync|leave)-group|heartbeat|offset-(commit|fetch)|find-coordinator|shared/(group-client|committed-topics))',
  ],
  transactions: ['coordinator/transaction', 'apis/.*(txn|transactions).*'],
  'admin-apis': [
    'apis',
    'config/(client-metrics-config|incremental-configs)',
    'replication/delete-records',
    'controller/acl-candidates',
  ],
  embedded: [
    'base/event-loop-pauses',
    'toolkit/public/paused-calls',
    'local/(blocked-clients|start-options|checked-options|(acls|schemas)-option)',
  ],
  project: ['local/project', 'npm/yaml'],
  origins: [
    'config/providers/(outside-values|found-configs)',
    'node/settings/(found-directory|data-dir)',
    'io/path-outside',
  ],
  providers: ['config/providers/provider'],
  fixtures: ['local/fixtures', 'toolkit/public/client-configs'],
  'global-setup': ['local/global-setup'],
  sandbox: ['local/caller-realm'],
  shortcuts: ['config/shortcuts'],
  terminal: ['cli/terminal-format'],
  suggestions: ['base/suggestion'],
  sockets: ['io/(lock|record)-socket'],
  disk: [
    'io/(file-lock|held-renames|link-ownership|linked-file|lock-holder|volume-size|deferred-free)',
    'log/(truncation|saved-records|producers/retry-search|recovery/(leftovers|lost-segments|holes)|cleaner/(cleanable-part|retention)|segment/(batch-scanner|segment-deletion|renames)|directory/(lock-fence|log-folders|idle-syncs))',
    'metadata/image-records',
    'replication/damaged-replicas',
    'quorum/(stored-levels|damaged-directory|lost-voters)',
    'config/sources/origins',
    'io/links-within',
    'local/start/found-(links|sources)',
    'node/security/logged-configs',
    'log/workers',
    'config/sources/properties(-encoding)?',
    'config/containers/confluent-local',
  ],
  recovery: [
    'controller/recovery-election',
    'peers/(unclean-recovery|log-extents|damage-report)',
    'node/recovery-parts',
  ],
  compaction: [
    'log/cleaner/(batch-compaction|cleaned-transactions|compaction|key-offset-map|keyed-record|log-cleaning|segment-swap)',
  ],
  'aws-iam': ['security/aws-iam'],
  oidc: ['security/oidc', 'toolkit/http/oidc-handler'],
  jose: ['npm/jose'],
  kerberos: ['(security|local)/kerberos', 'net/kdc-.*'],
  security: [
    'security',
    'net/(tls-.*|trial-handshake|sasl-sockets|http-get|http-post)',
    'node/security/(listener-tls|jwks-endpoints)',
    'local/certificates',
    'node/startup-acls',
    'config/sources/security-flags',
    'config/containers/listener-spelling',
  ],
  'old-clients': ['releases/old-clients'],
  emulation: ['releases/emulation'],
  avro: ['toolkit/schema-formats/avro'],
  protobuf: ['toolkit/schema-formats/protobuf'],
  'json-schema': ['toolkit/schema-formats/json-schema', 'npm/@cfworker'],
  'registry-service': ['toolkit/schema-registry/service', 'cli/registry-service'],
  registry: [
    'local/schema-export-file',
    'toolkit/schema-formats',
    'toolkit/schema-registry',
    'toolkit/control-api/registry/(?!call-registry).*',
  ],
  filters: ['toolkit/client/filter', 'npm/@marcbachmann'],
  chaos: [
    'cli/startup-chaos',
    'toolkit/control-api/(chaos|delivery|advice)/(?!.*operations).*',
    'toolkit/client/delivery',
  ],
  explain: ['toolkit/control-api/(explain/(?!operations).*|report/(facts|report))'],
  overview: ['toolkit/control-api/overview/(?!operations).*'],
  http: ['toolkit/http', 'toolkit/control-api/(http|remote)', 'npm/@valibot'],
  'control-api': [
    'toolkit/control-api',
    'node/broker-testkit',
    'local/snapshot-.*',
    'replication/partition-reset',
    'toolkit/public/(chaos-handle|copied-record|definition|operations)',
  ],
  valibot: ['npm/valibot'],
  client: ['toolkit/client'],
  json: ['toolkit/json'],
  // The help, the other commands' arguments and the hints for a mistyped command line.
  usage: ['cli/(help-text|usage-hints|run/run-arguments|client/command-names)'],
  commands: [
    'base/binary-formats',
    'cli/(client/.*|completion|control-commands|format-command|scram-argument)',
    'net/wait-until-serving',
    'io/folder-files',
    'local/(acl-file|schema-file|schema-folder)',
    'npm/get-east-asian-width',
  ],
  'kafka-tools': ['cli/kafka-tools/(?!tool-names).*'],
  run: ['cli/run', 'npm/(cross-spawn|path-key|shebang-.*)'],
  zookeeper: ['cli/zookeeper', 'membership'],
  'text-sockets': ['net/text-sockets'],
  check: ['(cli|toolkit)/check', 'net/tcp-proxy'],
  detach: ['cli/(detach|found-broker)'],
  children: ['io/node-child'],
  supervisor: ['cli/cluster'],
  managed: ['cli/managed/(?!managed-arguments).*'],
  cli: ['main', 'cli', 'local/seed-files', 'npm'],
  cluster: [
    'local/(local-cluster|local-broker|lasting-refusal|cluster-.*|embedded-links|own-connections|pausable-platform)',
    'net/(free-ports|severable-network|node-connection)',
    'node/local-peers',
    'raft/raft-wire',
    'replication/replica-fetcher',
  ],
  monitoring: [
    'node/monitoring/.*',
    'metrics/telemetry',
    'metrics/(exposition|histogram|metric-table|request-metrics)',
  ],
};

/** Every start compiles the core, so a feature that joins it by mistake must fail the build. This is 5 % above its size. */
const CORE_BYTES_MAX = 1_400_000;
/** The folders in which a file needs a pattern, because almost nothing in them belongs to the core. */
const FEATURE_FOLDERS = /^(toolkit|releases)\//;

const patterns = Object.entries(PARTS).flatMap(([part, texts]) =>
  texts.map((text) => ({ part, text, pattern: new RegExp(`^(${text})($|/)`) })),
);

/** @type {(moduleId: string) => string} */
const pathOf = (moduleId) =>
  moduleId
    .replaceAll('\\', '/')
    .replace(/^.*\/(node_modules|dist\/src)\//, (_prefix, folder) => (folder === 'node_modules' ? 'npm/' : ''))
    .replace(/\.js$/, '');

/** @type {(path: string) => (typeof patterns)[number] | undefined} */
const matchOf = (path) => patterns.find(({ pattern }) => pattern.test(path));

/**
 * @param {string} moduleId The path of a compiled module or of a package's file.
 * @returns {string}
 */
export function partOf(moduleId) {
  return matchOf(pathOf(moduleId))?.part ?? 'core';
}

/**
 * Throws if a moved or new file has left the patterns out of date.
 * @param {readonly string[]} moduleIds
 * @param {number} coreBytes
 * @returns {void}
 */
export function checkParts(moduleIds, coreBytes) {
  const paths = moduleIds.map(pathOf);
  const used = new Set(paths.map(matchOf));
  const problems = [
    ...patterns.filter((each) => !used.has(each)).map(({ text }) => `The pattern ${text} matches no file.`),
    ...paths
      .filter((path) => FEATURE_FOLDERS.test(path) && !matchOf(path))
      .map((path) => `No pattern matches ${path}.`),
    ...(coreBytes > CORE_BYTES_MAX ? [`The core has ${coreBytes} bytes, and its budget is ${CORE_BYTES_MAX}.`] : []),
  ];
  if (problems.length > 0) throw new Error(`Update scripts/bundle-parts.js:\n${problems.join('\n')}`);
}
