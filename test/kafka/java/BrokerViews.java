import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.util.*;
import java.util.concurrent.*;
import java.util.concurrent.locks.LockSupport;
import java.util.function.*;
import java.util.regex.Pattern;
import java.util.stream.*;
import kafka.cluster.Partition;
import kafka.network.SocketServer;
import kafka.raft.KafkaRaftManager;
import kafka.server.*;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.AlterConfigOp.OpType;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.internals.Plugin;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.requests.ApiError;
import org.apache.kafka.common.security.scram.internals.ScramMechanism;
import org.apache.kafka.common.security.token.delegation.internals.DelegationTokenCache;
import org.apache.kafka.controller.Controller;
import org.apache.kafka.controller.ResultOrError;
import org.apache.kafka.coordinator.group.GroupCoordinator;
import org.apache.kafka.image.*;
import org.apache.kafka.image.loader.MetadataLoader;
import org.apache.kafka.metadata.*;
import org.apache.kafka.raft.FileQuorumStateStore;
import org.apache.kafka.raft.KafkaRaftClient;
import org.apache.kafka.raft.LeaderAndEpoch;
import org.apache.kafka.raft.LogOffsetMetadata;
import org.apache.kafka.raft.RaftLog;
import org.apache.kafka.security.CredentialProvider;
import org.apache.kafka.server.BrokerLifecycleManager;
import org.apache.kafka.server.authorizer.*;
import org.apache.kafka.server.common.KRaftVersion;
import org.apache.kafka.storage.internals.checkpoint.OffsetCheckpointFile;
import org.apache.kafka.storage.internals.log.LogManager;
import org.apache.kafka.storage.internals.log.UnifiedLog;
import scala.Option;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Stand-ins for the objects inside a broker that the tests use to wait for a change. They answer from the files that the Ottla node wrote. Any other use
 * fails with "JVM only".
 */
public class BrokerViews {
  private static final long CHECKPOINT_WAIT_MS = 5000;

  private final OttlaNode node;
  private final Map<TopicPartition, Long> reportedStartOffsets = new ConcurrentHashMap<>();
  private MetadataImage image = MetadataImage.EMPTY;

  BrokerViews(OttlaNode node) {
    this.node = node;
  }

  public KRaftMetadataCache metadataCache() {
    KRaftMetadataCache cache = new KRaftMetadataCache(config().nodeId(), () -> KRaftVersion.KRAFT_VERSION_0);
    cache.setImage(image());
    return cache;
  }

  /** A broker of Apache Kafka stays in SHUTTING_DOWN after it has stopped. */
  public BrokerState brokerState() {
    if (!node.wasStarted()) return BrokerState.NOT_RUNNING;
    return node.isBrokerRunning() ? BrokerState.RUNNING : BrokerState.SHUTTING_DOWN;
  }

  public SocketServer socketServer() {
    return Fake.of(SocketServer.class, Map.of("boundPort", call -> node.port(call.argument(0)), "config", call -> config()));
  }

  public KafkaApis dataPlaneRequestProcessor() {
    return Fake.of(KafkaApis.class, Map.of(
        "authorizerPlugin", call -> authorizerPlugin(), "metadataCache", call -> metadataCache(), "brokerId", call -> config().nodeId(),
        "isConsumerGroupProtocolEnabled", call -> config().getList("group.coordinator.rebalance.protocols").contains("consumer")
            && image().features().finalizedVersions().getOrDefault("group.version", (short) 0) > 0));
  }

  public MetadataLoader loader() {
    return Fake.of(MetadataLoader.class, Map.of("lastAppliedOffset", call -> image().provenance().lastContainedOffset()));
  }

  public KafkaRaftManager<?> raftManager() {
    RaftLog log = Fake.of(RaftLog.class, Map.of("endOffset", call -> new LogOffsetMetadata(image().provenance().lastContainedOffset() + 1)));
    Fake.Method client = call -> Fake.of(KafkaRaftClient.class, Map.of("leaderAndEpoch", inner -> quorumLeader()));
    return Fake.of(KafkaRaftManager.class, Map.of("raftLog", call -> log, "client", client));
  }

  public BrokerLifecycleManager lifecycleManager() {
    return Fake.of(BrokerLifecycleManager.class, Map.of("brokerEpoch", call -> image().cluster().brokerEpoch(config().nodeId())));
  }

  public GroupCoordinator groupCoordinator() {
    return Fake.of(GroupCoordinator.class, Map.of("groupMetadataTopicConfigs", call -> Map.of("cleanup.policy", "compact")));
  }

  public Controller controller() {
    Supplier<Map<String, Uuid>> ids = () -> image().topics().topicsByName().values().stream().collect(Collectors.toMap(TopicImage::name, TopicImage::id));
    return Fake.of(Controller.class, Map.of(
        "isActive", call -> node.isRunning() && quorumLeader().isLeader(config().nodeId()),
        "waitForReadyBrokers", call -> done(null),
        "incrementalAlterConfigs", call -> done(alterConfigs(call.argument(1))),
        "findAllTopicIds", call -> done(ids.get()),
        "findTopicIds", call -> done(call.<Collection<String>>argument(1).stream()
            .collect(Collectors.toMap(name -> name, name -> ResultOrError.of(ids.get().get(name)))))));
  }

  public CredentialProvider credentialProvider() {
    CredentialProvider provider = new CredentialProvider(ScramMechanism.mechanismNames(), null);
    image().scram().mechanisms().forEach((mechanism, users) ->
        users.forEach((user, data) -> provider.updateCredential(mechanism, user, data.toCredential())));
    return provider;
  }

  public DelegationTokenCache tokenCache() {
    return Fake.of(DelegationTokenCache.class, Map.of(
        "tokens", call -> image().delegationTokens().tokens().values().stream().map(DelegationTokenData::tokenInformation).toList()));
  }

  /** Reads ACLs from the metadata log, and changes them with requests to the controller. */
  public Option<Plugin<Authorizer>> authorizerPlugin() {
    if (Objects.toString(config().originals().get("authorizer.class.name"), "").isEmpty()) return Option.empty();
    return Option.apply(Plugin.wrapInstance(Fake.of(Authorizer.class, Map.of(
        "acls", call -> image().acls().acls().values().stream().map(acl -> acl.toBinding()).filter(call.<AclBindingFilter>argument(0)::matches).toList(),
        "createAcls", call -> {
          try (Admin admin = controllerAdmin()) {
            admin.createAcls(call.argument(1)).all().get();
            return List.of(done(AclCreateResult.SUCCESS));
          }
        },
        "deleteAcls", call -> {
          try (Admin admin = controllerAdmin()) {
            var deleted = admin.deleteAcls(call.argument(1)).all().get();
            return List.of(done(new AclDeleteResult(deleted.stream().map(AclDeleteResult.AclBindingDeleteResult::new).toList())));
          }
        })), null, "authorizer.class.name"));
  }

  public ReplicaManager replicaManager() {
    Fake.Method log = call -> Option.apply(log(call.argument(0)));
    return Fake.of(ReplicaManager.class, Map.of(
        "onlinePartition", call -> Option.apply(partition(call.argument(0))),
        "localLog", log, "getLog", log, "localLogOrException", call -> Objects.requireNonNull(log(call.argument(0))),
        "logManager", call -> logManager(), "metadataCache", call -> metadataCache()));
  }

  public LogManager logManager() {
    return Fake.of(LogManager.class, Map.of(
        "liveLogDirs", call -> config().logDirs().stream().map(File::new).toList(),
        "getLog", call -> {
          boolean isFuture = call.arguments().length > 1 && call.<Boolean>argument(1);
          return Optional.ofNullable(log(call.argument(0), isFuture));
        }));
  }

  private Partition partition(TopicPartition partition) {
    var state = metadataCache().getLeaderAndIsr(partition.topic(), partition.partition()).orElse(null);
    UnifiedLog log = log(partition);
    if (state == null || log == null || !node.isBrokerRunning()) return null;
    boolean leads = state.leader() == config().nodeId();
    return Fake.of(Partition.class, Map.of(
        "isLeader", call -> leads, "leaderReplicaIdOpt", call -> Option.apply(state.leader()), "getLeaderEpoch", call -> state.leaderEpoch(),
        "inSyncReplicaIds", call -> CollectionConverters.asScala(state.isr()).toSet(),
        "leaderIdIfLocal", call -> Option.apply(leads ? state.leader() : null),
        "leaderLogIfLocal", call -> Option.apply(leads ? log : null)));
  }

  private UnifiedLog log(TopicPartition partition) {
    return log(partition, false);
  }

  private UnifiedLog log(TopicPartition partition, boolean isFuture) {
    String folder = Pattern.quote(partition.toString()) + (isFuture ? "\\..*-future" : "");
    File dir = config().logDirs().stream()
        .flatMap(parent -> filesOf(new File(parent).getAbsoluteFile(), folder))
        .findFirst()
        .orElse(null);
    return dir == null ? null : Fake.of(UnifiedLog.class, Map.of(
        "dir", call -> dir, "parentDir", call -> dir.getParent(),
        "size", call -> segments(dir).mapToLong(File::length).sum(),
        "numberOfSegments", call -> (int) segments(dir).count(),
        "logStartOffset", call -> startOffset(dir, partition),
        "highWatermark", call -> savedOffset(dir, "replication-offset-checkpoint", partition),
        "logEndOffset", call -> batches(dir).stream().mapToLong(RecordBatch::nextOffset).max().orElse(savedStartOffset(dir, partition))));
  }

  /**
   * As in Kafka, a follower lowers its log start offset while it appends a batch that begins below that offset. The checkpoint keeps the lower offset until
   * its next sync, so a decrease is reported only if it lasts.
   */
  private long startOffset(File dir, TopicPartition partition) throws IOException, InterruptedException {
    long deadlineMs = System.currentTimeMillis() + CHECKPOINT_WAIT_MS;
    long offset = savedStartOffset(dir, partition);
    while (offset < reportedStartOffsets.getOrDefault(partition, 0L) && System.currentTimeMillis() < deadlineMs) {
      Thread.sleep(10);
      offset = savedStartOffset(dir, partition);
    }
    reportedStartOffsets.put(partition, offset);
    return offset;
  }

  private static long savedStartOffset(File dir, TopicPartition partition) throws IOException {
    return savedOffset(dir, "log-start-offset-checkpoint", partition);
  }

  private static long savedOffset(File dir, String checkpointName, TopicPartition partition) throws IOException {
    File checkpoint = new File(dir.getParent(), checkpointName);
    return checkpoint.exists() ? new OffsetCheckpointFile(checkpoint, null).read().getOrDefault(partition, 0L) : 0;
  }

  /** Replays the new part of the node's metadata log. */
  private synchronized MetadataImage image() {
    MetadataImage earlier = image;
    for (RecordBatch batch : batches(metadataDir())) {
      if (batch.lastOffset() <= image.provenance().lastContainedOffset()) continue;
      MetadataDelta delta = new MetadataDelta.Builder().setImage(image).build();
      for (var record : batch) {
        if (batch.isControlBatch()) break;
        var message = MetadataRecordSerde.INSTANCE.read(new ByteBufferAccessor(record.value()), record.valueSize()).message();
        if (!message.getClass().getName().endsWith("TransactionRecord")) delta.replay(message);
      }
      image = delta.apply(new MetadataProvenance(batch.lastOffset(), batch.partitionLeaderEpoch(), batch.maxTimestamp(), true));
    }
    // A node writes a record before it applies it, so give it a moment. On a busy machine, the write comes long after the record's timestamp.
    long settled = image == earlier ? 0 : segments(metadataDir()).mapToLong(File::lastModified).max().orElse(0) + 100;
    while (System.currentTimeMillis() < settled) LockSupport.parkUntil(settled);
    return image;
  }

  private static List<RecordBatch> batches(File dir) {
    List<RecordBatch> batches = new ArrayList<>();
    for (File segment : segments(dir).toList()) {
      try {
        MemoryRecords.readableRecords(ByteBuffer.wrap(Files.readAllBytes(segment.toPath()))).batches().forEach(batches::add);
      } catch (NoSuchFileException deletedMeanwhile) {
        continue;
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return batches;
  }

  private static Stream<File> segments(File dir) {
    return filesOf(dir, ".*\\.log");
  }

  private static Stream<File> filesOf(File dir, String namePattern) {
    File[] files = dir.listFiles((parent, name) -> name.matches(namePattern));
    return files == null ? Stream.empty() : Arrays.stream(files).sorted();
  }

  private LeaderAndEpoch quorumLeader() {
    return new FileQuorumStateStore(new File(metadataDir(), "quorum-state")).readElectionState()
        .map(state -> new LeaderAndEpoch(state.optionalLeaderId(), state.epoch()))
        .orElse(LeaderAndEpoch.UNKNOWN);
  }

  private File metadataDir() {
    return new File(config().metadataLogDir(), "__cluster_metadata-0");
  }

  private Map<ConfigResource, ApiError> alterConfigs(Map<ConfigResource, Map<String, Map.Entry<OpType, String>>> changes) throws Exception {
    Map<ConfigResource, Collection<AlterConfigOp>> operations = new HashMap<>();
    changes.forEach((resource, configs) -> operations.put(resource, configs.entrySet().stream()
        .map(config -> new AlterConfigOp(new ConfigEntry(config.getKey(), config.getValue().getValue()), config.getValue().getKey()))
        .toList()));
    try (Admin admin = controllerAdmin()) {
      admin.incrementalAlterConfigs(operations).all().get();
    }
    return changes.keySet().stream().collect(Collectors.toMap(resource -> resource, resource -> ApiError.NONE));
  }

  private Admin controllerAdmin() throws Exception {
    int port = node.server.controllerQuorumVotersFuture().get().values().iterator().next().getPort();
    return Admin.create(Map.of("bootstrap.controllers", "localhost:" + port));
  }

  private KafkaConfig config() {
    return node.server.brokerConfig();
  }

  private static <T> CompletableFuture<T> done(T value) {
    return CompletableFuture.completedFuture(value);
  }
}
