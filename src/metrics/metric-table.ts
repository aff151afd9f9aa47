/**
 * The name, type, labels and help text of every metric in `/metrics`. The collectors are typed by these names,
 * `docs/reference/metrics.md` is generated from this table, and a test compares the dashboard with it.
 *
 * The names are those that the JMX exporter usually gives Kafka's MBeans, so that existing dashboards work. A metric
 * that Kafka lacks has the name used by a well-known exporter, or the prefix `ottla_`. Kafka's `…PerSec` metrics are
 * counters here, and Prometheus computes the rates.
 */
export type MetricKind = 'counter' | 'gauge' | 'histogram';

export interface MetricRow {
  readonly kind: MetricKind;
  readonly labels: readonly string[];
  readonly help: string;
}

function counter(labels: readonly string[], help: string): MetricRow {
  return { kind: 'counter', labels, help };
}

function gauge(labels: readonly string[], help: string): MetricRow {
  return { kind: 'gauge', labels, help };
}

function requestHistogram(help: string): MetricRow {
  return { kind: 'histogram', labels: ['request'], help };
}

const perTopic = ['topic'];
const perCoordinator = ['coordinator'];
const perPartition = ['topic', 'partition'];

export const metricTable = {
  // Topics. Each metric has one series per topic, and one unlabelled series with the total.
  kafka_server_brokertopicmetrics_messagesin_total: counter(perTopic, 'Records that producers wrote.'),
  kafka_server_brokertopicmetrics_bytesin_total: counter(perTopic, 'Bytes of record batches that producers wrote.'),
  kafka_server_brokertopicmetrics_bytesout_total: counter(perTopic, 'Bytes of record batches sent to consumers.'),
  kafka_server_brokertopicmetrics_replicationbytesin_total: counter(
    perTopic,
    'Bytes of record batches that this broker fetched from leaders.',
  ),
  kafka_server_brokertopicmetrics_replicationbytesout_total: counter(
    perTopic,
    'Bytes of record batches sent to followers.',
  ),
  kafka_server_brokertopicmetrics_bytesrejected_total: counter(
    perTopic,
    'Bytes of record batches rejected because they were too large.',
  ),
  kafka_server_brokertopicmetrics_totalproducerequests_total: counter(
    perTopic,
    'Produce requests received, counted once per partition.',
  ),
  kafka_server_brokertopicmetrics_failedproducerequests_total: counter(
    perTopic,
    'Failed Produce requests, counted once per partition. Leadership, size and checksum errors are excluded.',
  ),
  kafka_server_brokertopicmetrics_totalfetchrequests_total: counter(
    perTopic,
    'Fetch requests received, counted once per partition.',
  ),
  kafka_server_brokertopicmetrics_failedfetchrequests_total: counter(
    perTopic,
    'Fetch requests whose records could not be read, counted once per partition.',
  ),

  // Delivery to share groups.
  kafka_server_sharegroupmetrics_recordacknowledgements_total: counter(
    ['acktype'],
    'Offsets that share consumers acknowledged, by type: accept, release, reject, renew or gap.',
  ),
  kafka_server_sharegroupmetrics_deadletterqueuerecordcount_total: counter(
    [],
    'Records written to dead-letter queues (KIP-1191).',
  ),
  kafka_server_sharegroupmetrics_deadletterqueuetotalproducerequests_total: counter(
    [],
    'Attempts to write a batch to a dead-letter queue.',
  ),
  kafka_server_sharegroupmetrics_deadletterqueuefailedproducerequests_total: counter(
    [],
    'Failed attempts to write a batch to a dead-letter queue, including those that were retried.',
  ),
  ottla_share_lost_dead_letters_total: counter(
    [],
    'Records that were archived although they could not be written to the dead-letter queue.',
  ),
  kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total: counter(
    [],
    'Acquired records whose lock expired before they were acknowledged.',
  ),
  kafka_server_sharepartitionmetrics_inflightmessagecount: gauge(
    [],
    'Offsets between the start and the end offset of the share partitions that this broker leads.',
  ),
  kafka_server_sharesessioncache_sharesessionscount: gauge([], 'Share sessions (KIP-932).'),
  kafka_server_sharesessioncache_sharepartitionscount: gauge([], 'Partitions in all share sessions.'),
  kafka_server_sharesessioncache_sharesessionevictions_total: counter(
    [],
    'Share sessions that ended because their connection closed.',
  ),
  ottla_share_cached_partitions: gauge([], 'Share partitions whose state this broker holds in memory as the leader.'),
  ottla_share_delivery_limit_records_total: counter([], 'Records that were archived at the delivery limit.'),

  // Requests.
  kafka_network_requestmetrics_requests_total: counter(['request', 'version'], 'Completed requests.'),
  kafka_network_requestmetrics_errors_total: counter(
    ['request', 'error'],
    'Error codes in responses, including NONE. A response with several partitions counts several times.',
  ),
  kafka_network_requestmetrics_requestbytes: requestHistogram('Size of requests in bytes, header included.'),
  kafka_network_requestmetrics_requestqueuetimems: requestHistogram(
    'Milliseconds that a received request waited to be dispatched.',
  ),
  kafka_network_requestmetrics_localtimems: requestHistogram(
    'Milliseconds that a request spent in its handler, excluding waits.',
  ),
  kafka_network_requestmetrics_remotetimems: requestHistogram(
    'Milliseconds that a request waited for replicas, the disk, data to fetch or a group.',
  ),
  kafka_network_requestmetrics_throttletimems: requestHistogram('Milliseconds by which a quota throttled a request.'),
  kafka_network_requestmetrics_responsequeuetimems: requestHistogram(
    'Milliseconds that a response waited for earlier responses on its connection.',
  ),
  kafka_network_requestmetrics_responsesendtimems: requestHistogram(
    'Milliseconds taken to write a response to the socket.',
  ),
  kafka_network_requestmetrics_totaltimems: requestHistogram(
    'Total milliseconds from receiving a request to sending its response.',
  ),

  // Connections.
  kafka_server_socket_server_metrics_connection_count: gauge(['listener'], 'Open connections.'),
  kafka_server_socket_server_metrics_connection_creation_total: counter(
    ['listener'],
    'Connections that were accepted.',
  ),
  kafka_server_socket_server_metrics_connection_close_total: counter(['listener'], 'Connections that were closed.'),
  kafka_server_socket_server_metrics_successful_authentication_total: counter(
    ['listener'],
    'SASL logins that succeeded.',
  ),
  kafka_server_socket_server_metrics_failed_authentication_total: counter(['listener'], 'SASL logins that failed.'),
  kafka_server_socket_server_metrics_successful_reauthentication_total: counter(
    ['listener'],
    'SASL re-authentications that succeeded.',
  ),
  kafka_server_socket_server_metrics_failed_reauthentication_total: counter(
    ['listener'],
    'SASL re-authentications that failed.',
  ),
  kafka_server_socket_server_metrics_expired_connections_killed_total: counter(
    ['listener'],
    'Connections that were closed because their SASL session had expired.',
  ),

  // Authorization. These metrics exist only on a node that has an authorizer.
  ottla_authorizer_denials_total: counter(
    ['operation', 'resource_type'],
    'Operations that the authorizer denied. Resources that are only hidden from a listing are not counted.',
  ),
  ottla_authorizer_acls: gauge([], 'ACLs that this node enforces.'),

  // Replicas of this broker.
  kafka_server_replicamanager_partitioncount: gauge([], 'Replicas on this broker.'),
  kafka_server_replicamanager_leadercount: gauge([], 'Partitions that this broker leads.'),
  kafka_server_replicamanager_offlinereplicacount: gauge([], 'Replicas whose log directory failed.'),
  kafka_server_replicamanager_underreplicatedpartitions: gauge(
    [],
    'Partitions led by this broker whose ISR is smaller than the replica set.',
  ),
  kafka_server_replicamanager_underminisrpartitioncount: gauge(
    [],
    'Partitions led by this broker whose ISR is smaller than min.insync.replicas.',
  ),
  kafka_server_replicamanager_atminisrpartitioncount: gauge(
    [],
    'Partitions led by this broker whose ISR size equals min.insync.replicas.',
  ),
  kafka_server_replicamanager_isrshrinks_total: counter([], 'ISR shrinks of partitions led by this broker.'),
  kafka_server_replicamanager_isrexpands_total: counter([], 'ISR expansions of partitions led by this broker.'),
  kafka_server_delayedoperationpurgatory_purgatorysize: gauge(
    ['delayedoperation'],
    'Delayed requests: Fetch requests waiting for data, and Produce requests waiting for the disk or replicas.',
  ),
  kafka_server_fetchsessioncache_numincrementalfetchsessions: gauge([], 'Fetch sessions (KIP-227).'),
  kafka_cluster_partition_underreplicated: gauge(
    perPartition,
    '1 if a partition led by this broker is under-replicated, otherwise 0.',
  ),
  kafka_cluster_partition_insyncreplicascount: gauge(perPartition, 'ISR size of a partition led by this broker.'),
  kafka_cluster_partition_laststableoffsetlag: gauge(
    perPartition,
    'Offsets between the last stable offset and the high watermark, held back by open transactions.',
  ),

  // Logs.
  kafka_log_log_size: gauge(perPartition, "Size of a replica's log in bytes."),
  kafka_log_log_logstartoffset: gauge(perPartition, 'First offset that can be read.'),
  kafka_log_log_logendoffset: gauge(perPartition, 'Offset of the next record.'),
  kafka_log_log_numlogsegments: gauge(perPartition, 'Number of segments in a log.'),
  kafka_log_logmanager_offlinelogdirectorycount: gauge([], 'Log directories that failed.'),
  kafka_log_logcleaner_cleanings_total: counter([], 'Logs that the cleaner has compacted.'),
  kafka_log_logcleaner_bytes_cleaned_total: counter([], 'Bytes removed by compaction.'),
  kafka_log_logcleanermanager_uncleanable_partitions_count: gauge(
    [],
    'Logs that the cleaner skips because they are corrupt.',
  ),

  // The controller.
  kafka_controller_kafkacontroller_activecontrollercount: gauge([], '1 on the active controller, otherwise 0.'),
  kafka_controller_kafkacontroller_activebrokercount: gauge([], 'Registered brokers that are not fenced.'),
  kafka_controller_kafkacontroller_fencedbrokercount: gauge([], 'Registered brokers that are fenced.'),
  kafka_controller_kafkacontroller_globaltopiccount: gauge([], 'Topics in the cluster.'),
  kafka_controller_kafkacontroller_globalpartitioncount: gauge([], 'Partitions in the cluster.'),
  kafka_controller_kafkacontroller_offlinepartitionscount: gauge([], 'Partitions without a leader.'),
  kafka_controller_kafkacontroller_preferredreplicaimbalancecount: gauge(
    [],
    'Partitions that are not led by their preferred replica.',
  ),
  kafka_controller_kafkacontroller_lastappliedrecordoffset: gauge(
    [],
    'Offset up to which the metadata log is applied.',
  ),
  kafka_server_raft_metrics_current_leader: gauge([], 'Node id of the metadata quorum leader, or -1 if there is none.'),
  kafka_server_raft_metrics_current_epoch: gauge([], 'Leader epoch of the metadata quorum.'),

  // The group, transaction and share coordinators.
  kafka_server_group_coordinator_metrics_partition_load_time_max: gauge(
    [],
    'Longest time in milliseconds that loading a partition of __consumer_offsets took.',
  ),
  kafka_server_transaction_coordinator_metrics_partition_load_time_max: gauge(
    [],
    'Longest time in milliseconds that loading a partition of __transaction_state took.',
  ),
  kafka_server_share_coordinator_metrics_partition_load_time_max: gauge(
    [],
    'Longest time in milliseconds that loading a partition of __share_group_state took.',
  ),
  ottla_coordinator_loaded_partitions_total: counter(
    perCoordinator,
    'State topic partitions that the coordinator loaded.',
  ),
  ottla_coordinator_failed_loads_total: counter(
    perCoordinator,
    'State topic partitions that the coordinator failed to load.',
  ),
  ottla_coordinator_commands_total: counter(perCoordinator, 'Read and write commands that the coordinator handled.'),
  ottla_coordinator_refused_commands_total: counter(
    perCoordinator,
    'Requests rejected because the coordinator queue was full.',
  ),
  ottla_coordinator_written_records_total: counter(perCoordinator, 'Records written to the state topic.'),
  ottla_coordinator_failed_writes_total: counter(perCoordinator, 'Failed writes to the state topic.'),
  ottla_coordinator_timed_out_writes_total: counter(
    perCoordinator,
    'Writes to the state topic that timed out before being committed.',
  ),

  // Groups that this broker coordinates.
  kafka_server_group_coordinator_metrics_group_count: gauge(['protocol', 'state'], 'Groups, by protocol and state.'),
  kafka_consumergroup_current_offset: gauge(
    ['consumergroup', 'topic', 'partition'],
    'Offset that a group has committed.',
  ),
  kafka_consumergroup_lag: gauge(
    ['consumergroup', 'topic', 'partition'],
    'Records between the committed offset and the high watermark, for partitions that this broker leads.',
  ),
  kafka_consumergroup_members: gauge(['consumergroup'], 'Members of a group.'),
  kafka_server_group_coordinator_metrics_share_group_rebalance_total: counter(
    [],
    'Heartbeats that started a rebalance of a share group.',
  ),
  kafka_server_group_coordinator_metrics_streams_group_rebalance_total: counter(
    [],
    'Heartbeats that started a rebalance of a streams group.',
  ),
  kafka_sharegroup_start_offset: gauge(
    ['sharegroup', 'topic', 'partition'],
    'Offset before which a share group has completed the delivery of every record.',
  ),
  kafka_sharegroup_lag: gauge(
    ['sharegroup', 'topic', 'partition'],
    'Offsets below the high watermark whose delivery to a share group is not complete.',
  ),
  kafka_sharegroup_members: gauge(['sharegroup'], 'Members of a share group.'),
  ottla_metrics_omitted_groups: gauge(
    ['limit'],
    'Groups that this scrape leaves out because of ottla.metrics.max.groups (limit "groups"), and groups whose offsets it leaves out, in whole or in part, because of ottla.metrics.max.group.offsets or a slow share coordinator (limit "offsets").',
  ),

  // Client telemetry (KIP-714).
  kafka_server_client_metrics_instance_count: gauge(
    [],
    'Client instances that have pushed metrics or requested a subscription.',
  ),
  kafka_server_client_metrics_unknown_subscription_request_count: counter(
    [],
    'Pushes with an outdated subscription id.',
  ),
  kafka_server_client_metrics_throttle_count: counter(
    [],
    'Telemetry requests throttled for arriving before the push interval ended.',
  ),
  kafka_server_client_metrics_plugin_export_count: counter([], 'Pushes that were accepted.'),
  kafka_server_client_metrics_plugin_error_count: counter([], 'Pushes that could not be decoded.'),
  ottla_client_metrics_dropped_series_total: counter(
    [],
    'Client series dropped because of a limit, or because their type or buckets conflicted with earlier pushes.',
  ),

  // The broker and its process.
  kafka_server_kafkaserver_brokerstate: gauge(
    [],
    'Broker state: 1 starting, 2 recovering logs, 3 running, 6 controlled shutdown, 7 shutting down.',
  ),
  ottla_build_info: gauge(
    ['version', 'kafka_release', 'node_id', 'cluster_id'],
    'Always 1. The labels identify the build and the node.',
  ),
  process_start_time_seconds: gauge([], 'When the process started, in seconds since 1970.'),
  process_cpu_user_seconds_total: counter([], 'CPU time of the process in user mode.'),
  process_cpu_system_seconds_total: counter([], 'CPU time of the process in the kernel.'),
  process_resident_memory_bytes: gauge([], 'Resident set size of the process.'),
  nodejs_heap_size_total_bytes: gauge([], 'Total size of the V8 heap.'),
  nodejs_heap_size_used_bytes: gauge([], 'Used size of the V8 heap.'),
  nodejs_external_memory_bytes: gauge([], 'Memory outside the V8 heap that JavaScript objects own.'),
  nodejs_arraybuffer_memory_bytes: gauge(
    [],
    'Memory of Buffers and ArrayBuffers, which is part of the external memory.',
  ),
  nodejs_eventloop_lag_mean_seconds: gauge([], 'Mean event-loop delay since the last scrape.'),
  nodejs_eventloop_lag_max_seconds: gauge([], 'Maximum event-loop delay since the last scrape.'),
  nodejs_eventloop_lag_p50_seconds: gauge([], '50th percentile of the event-loop delay since the last scrape.'),
  nodejs_eventloop_lag_p90_seconds: gauge([], '90th percentile of the event-loop delay since the last scrape.'),
  nodejs_eventloop_lag_p99_seconds: gauge([], '99th percentile of the event-loop delay since the last scrape.'),
  nodejs_eventloop_active_seconds_total: counter([], 'Time that the event loop was active.'),
  nodejs_eventloop_idle_seconds_total: counter([], 'Time that the event loop was idle.'),
  nodejs_version_info: gauge(['version'], 'Always 1. The label holds the Node.js version.'),
} as const satisfies Readonly<Record<string, MetricRow>>;

export type MetricName = keyof typeof metricTable;
