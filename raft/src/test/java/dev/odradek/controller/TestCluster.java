package dev.odradek.controller;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.controller.decision.BrokerFile;
import dev.odradek.controller.decision.ClusterHistory;
import dev.odradek.controller.decision.ClusterView;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.BalancerConfig;
import dev.odradek.controller.spi.ConfigDefinitions;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.controller.spi.ControllerSettings;
import dev.odradek.controller.spi.MutationQuotas;
import dev.odradek.controller.spi.Quorum;
import dev.odradek.controller.spi.TokenSettings;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ConfigsImage;
import dev.odradek.metadata.Feature;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.ProtectedTopics;
import dev.odradek.metadata.TokenSecret;
import dev.odradek.raft.driver.CommittedBatch;
import dev.odradek.raft.driver.LeaderAndEpoch;
import dev.odradek.raft.driver.NodeContacts;
import dev.odradek.raft.driver.NotLeaderException;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimProcess;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.RawTaggedField;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.AlterPartitionReassignmentsRequest;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.BrokerHeartbeatRequest;
import dev.odradek.wire.message.BrokerHeartbeatResponse;
import dev.odradek.wire.message.BrokerRegistrationRequest;
import dev.odradek.wire.message.BrokerRegistrationResponse;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableReplicaAssignment;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsResponse;
import dev.odradek.wire.message.ElectLeadersRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A controller on virtual time, with a metadata log whose commits the test controls.
public final class TestCluster {
    public static final int CONTROLLER = 9;
    static final String CLUSTER_ID = "test-cluster";
    public static final long LEADER_IMBALANCE_CHECK_MS = 300_000;
    public static final long UNCLEAN_ELECTION_CHECK_MS = 300_000;

    public static final TokenSettings TOKENS =
            new TokenSettings(TokenSecret.of("secret"), 7_000, 1_000, 10_000);

    /// The size reported for every batch in the log.
    static final int BATCH_BYTES = 100;

    private static final long SNAPSHOT_AFTER_BYTES = 20 << 20;
    private static final BiFunction<TestCluster, ControllerSettings, Balancer> NO_BALANCER =
            (_, _) -> new Balancer() {};

    public final SimClock clock = new SimClock();
    public final SimTasks tasks = new SimTasks(clock, new SplittableRandom(1));
    public final SimProcess process = tasks.process();
    public final TaskQueue queue = process.queue("controller", 1000);
    public final TestLog log = new TestLog(new NodeContacts(clock));
    public final TestConfigs configs = new TestConfigs();
    public final Map<Integer, Long> epochs = new HashMap<>();
    public final Map<Integer, BrokerFile> files = new HashMap<>();
    public final Controller controller;

    boolean autoCommit = true;
    TopicPolicy topicPolicy = TopicPolicy.NONE;
    ConfigPolicy configPolicy = ConfigPolicy.NONE;

    /// @param leaderImbalanceCheckMs 0 to disable automatic preferred leader election
    private TestCluster(
            List<VersionedRecord> bootstrap, long leaderImbalanceCheckMs, long snapshotAfterBytes) {
        this(
                bootstrap,
                leaderImbalanceCheckMs,
                snapshotAfterBytes,
                MutationQuotas.NONE,
                NO_BALANCER);
    }

    private TestCluster(
            List<VersionedRecord> bootstrap,
            long leaderImbalanceCheckMs,
            long snapshotAfterBytes,
            MutationQuotas mutations,
            BiFunction<TestCluster, ControllerSettings, Balancer> balancer) {
        var settings =
                new ControllerSettings(
                        CONTROLLER,
                        CLUSTER_ID,
                        1,
                        (short) 1,
                        true,
                        9_000,
                        500,
                        leaderImbalanceCheckMs,
                        UNCLEAN_ELECTION_CHECK_MS,
                        snapshotAfterBytes,
                        3_600_000,
                        Feature.supported(false),
                        ip -> !ip.contains("!"),
                        TOKENS,
                        topic -> topicPolicy.check(topic),
                        (resource, changes) -> configPolicy.check(resource, changes));
        controller =
                new Controller(
                        queue,
                        balancer.apply(this, settings),
                        clock,
                        log,
                        settings,
                        configs,
                        bootstrap,
                        mutations,
                        new SplittableRandom(7));
        lead(1);
    }

    /// Returns a new cluster at the latest metadata version with its default features. The
    /// controller is active in epoch 1.
    public static TestCluster fresh() {
        return at(MetadataVersion.LATEST_PRODUCTION);
    }

    public static TestCluster at(MetadataVersion version) {
        return new TestCluster(bootstrap(version), LEADER_IMBALANCE_CHECK_MS, SNAPSHOT_AFTER_BYTES);
    }

    /// Returns a new cluster with `auto.leader.rebalance.enable=false`.
    public static TestCluster withoutLeaderRebalance() {
        return new TestCluster(
                bootstrap(MetadataVersion.LATEST_PRODUCTION), 0, SNAPSHOT_AFTER_BYTES);
    }

    /// @param bytes `metadata.log.max.record.bytes.between.snapshots`
    static TestCluster withSnapshotAfter(long bytes) {
        return new TestCluster(
                bootstrap(MetadataVersion.LATEST_PRODUCTION), LEADER_IMBALANCE_CHECK_MS, bytes);
    }

    public static TestCluster with(MutationQuotas mutations) {
        return new TestCluster(
                bootstrap(MetadataVersion.LATEST_PRODUCTION),
                LEADER_IMBALANCE_CHECK_MS,
                SNAPSHOT_AFTER_BYTES,
                mutations,
                NO_BALANCER);
    }

    /// @param balancer creates the balancer from the cluster's queue, clock and log
    public static TestCluster withBalancer(
            MetadataVersion version,
            long leaderImbalanceCheckMs,
            BiFunction<TestCluster, ControllerSettings, Balancer> balancer) {
        return new TestCluster(
                bootstrap(version),
                leaderImbalanceCheckMs,
                SNAPSHOT_AFTER_BYTES,
                MutationQuotas.NONE,
                balancer);
    }

    static List<VersionedRecord> bootstrap(MetadataVersion version) {
        var records = new ArrayList<VersionedRecord>();
        records.add(feature(MetadataVersion.FEATURE_NAME, version.level()));
        for (var feature : Feature.values()) {
            short level = feature.defaultLevel(version);
            if (feature != Feature.KRAFT_VERSION && level > 0) {
                records.add(feature(feature.featureName(), level));
            }
        }
        return records;
    }

    public static VersionedRecord feature(String name, int level) {
        return VersionedRecord.of(
                new FeatureLevelRecord().name(name).featureLevel((short) level), 0);
    }

    public void lead(int epoch) {
        log.epoch = epoch;
        controller.onLeaderChange(new LeaderAndEpoch(CONTROLLER, epoch));
        settle();
    }

    public void loseLeadership(int epoch) {
        log.epoch = -1;
        controller.onLeaderChange(new LeaderAndEpoch(CONTROLLER + 1, epoch));
        settle();
    }

    /// Delivers a batch that another controller has committed.
    public void replay(int epoch, List<VersionedRecord> records) {
        long first = log.end;
        log.end += records.size();
        controller.onCommitted(
                new CommittedBatch(first, log.end - 1, epoch, 0, records, BATCH_BYTES));
        settle();
    }

    public void settle() {
        tasks.runDue();
        while (autoCommit && log.commitAll(controller)) {
            tasks.runDue();
        }
    }

    public void advance(long ms) {
        for (long left = ms; left > 0; left -= 100) {
            tasks.runForMs(Math.min(left, 100));
            settle();
        }
    }

    /// Advances time while only the given brokers send heartbeats.
    public void advanceWith(long ms, int... alive) {
        for (long left = ms; left > 0; left -= 1_000) {
            advance(Math.min(left, 1_000));
            for (int id : alive) {
                heartbeat(id, _ -> {});
            }
        }
    }

    public ClusterImage image() {
        return controller.committedImage();
    }

    /// Returns the state after all records that this controller has appended, without delayed
    /// handovers or knowledge of the replicas' logs.
    public ClusterView view() {
        var history = new ClusterHistory();
        history.replayCommitted(
                new CommittedBatch(1, log.records.size(), 1, 0, log.records, BATCH_BYTES));
        return new ClusterView(history.newest(), configs);
    }

    public <Q extends Message, R extends Message> AtomicReference<@Nullable R> submit(
            Api<Q, R> api, int version, Q request) {
        var response = new AtomicReference<@Nullable R>();
        controller.submit(
                api,
                new ControllerContext(
                        (short) version, new Principal("User", "test"), "", true, false),
                request,
                response::set);
        settle();
        return response;
    }

    public <Q extends Message, R extends Message> R call(Api<Q, R> api, Q request) {
        R response = submit(api, api.highestVersion(), request).get();
        if (response == null) {
            throw new AssertionError("No response to " + api);
        }
        return response;
    }

    /// Sends a request from the controller's own process.
    public <Q extends Message, R extends Message> R callLocally(Api<Q, R> api, Q request) {
        var response = new AtomicReference<@Nullable R>();
        controller.submit(
                api, ControllerContext.local(api.highestVersion()), request, response::set);
        settle();
        return Objects.requireNonNull(response.get());
    }

    public PartitionRegistration partition(String topic, int id) {
        return Objects.requireNonNull(image().topics().partition(topic, id));
    }

    public BrokerRegistration broker(int id) {
        return Objects.requireNonNull(image().broker(id));
    }

    /// Simulates a broker crash, then registers and unfences a new incarnation.
    ///
    /// @param previousEpoch the broker epoch before the restart, or -1 after an unclean shutdown
    public void restart(int id, long previousEpoch) {
        restart(id, previousEpoch, directory(id));
    }

    /// Like [#restart(int, long)], but with a different log directory.
    public void restart(int id, long previousEpoch, Uuid directory) {
        registerAfterCrash(id, previousEpoch, directory);
        heartbeat(id, _ -> {});
    }

    /// Like [#restart(int, long)], but the new incarnation stays fenced.
    public void restartFenced(int id, long previousEpoch) {
        registerAfterCrash(id, previousEpoch, directory(id));
    }

    private void registerAfterCrash(int id, long previousEpoch, Uuid directory) {
        controller.onBrokerUnreachable(id, broker(id).epoch(), clock.monotonicMs());
        var response =
                call(
                        Apis.BROKER_REGISTRATION,
                        registration(id, new Uuid(60, log.end))
                                .previousBrokerEpoch(previousEpoch)
                                .logDirs(new ArrayList<>(List.of(directory))));
        epochs.put(id, response.brokerEpoch());
    }

    public static Uuid directory(int broker) {
        return new Uuid(1000, 1000 + broker);
    }

    public BrokerRegistrationRequest registration(int id, Uuid incarnation) {
        var request =
                new BrokerRegistrationRequest()
                        .brokerId(id)
                        .clusterId(CLUSTER_ID)
                        .incarnationId(incarnation)
                        .rack("rack" + id % 2)
                        .unknownTaggedFields(fileField(id))
                        .logDirs(new ArrayList<>(List.of(directory(id))));
        request.listeners()
                .add(
                        new BrokerRegistrationRequest.Listener()
                                .name("PLAINTEXT")
                                .host("localhost")
                                .port(9000 + id)
                                .securityProtocol((short) 0));
        Feature.supported(false)
                .forEach((name, range) ->
                        request.features()
                                .add(
                                        new BrokerRegistrationRequest.Feature()
                                                .name(name)
                                                .minSupportedVersion(range.min())
                                                .maxSupportedVersion(range.max())));
        return request;
    }

    private List<RawTaggedField> fileField(int id) {
        BrokerFile file = files.get(id);
        return file == null ? List.of() : List.of(PrivateTag.BROKER_FILE.field(file.write()));
    }

    public BrokerRegistrationResponse register(int id) {
        var response = call(Apis.BROKER_REGISTRATION, registration(id, new Uuid(50, id)));
        epochs.put(id, response.brokerEpoch());
        return response;
    }

    public BrokerHeartbeatResponse heartbeat(int id, Consumer<BrokerHeartbeatRequest> customizer) {
        var request =
                new BrokerHeartbeatRequest()
                        .brokerId(id)
                        .brokerEpoch(epochs.getOrDefault(id, -1L))
                        .currentMetadataOffset(log.end - 1)
                        .unknownTaggedFields(fileField(id));
        customizer.accept(request);
        return call(Apis.BROKER_HEARTBEAT, request);
    }

    /// Registers and unfences the brokers.
    public TestCluster brokers(int... ids) {
        for (int id : ids) {
            register(id);
            heartbeat(id, _ -> {});
        }
        return this;
    }

    public CreateTopicsResponse.CreatableTopicResult create(CreatableTopic topic) {
        var request = new CreateTopicsRequest();
        request.topics().add(topic);
        return call(Apis.CREATE_TOPICS, request).topics().getFirst();
    }

    public CreateTopicsResponse.CreatableTopicResult create(
            String name, int partitions, int factor) {
        return create(
                new CreatableTopic()
                        .name(name)
                        .numPartitions(partitions)
                        .replicationFactor((short) factor));
    }

    public static CreatableReplicaAssignment assignment(int partition, Integer... brokers) {
        return new CreatableReplicaAssignment()
                .partitionIndex(partition)
                .brokerIds(new ArrayList<>(List.of(brokers)));
    }

    /// Returns a topic with a manual replica assignment.
    public static CreatableTopic assigned(String name, CreatableReplicaAssignment... all) {
        var topic = new CreatableTopic().name(name).numPartitions(-1).replicationFactor((short) -1);
        topic.assignments().addAll(List.of(all));
        return topic;
    }

    /// Starts or cancels a reassignment of partition 0.
    ///
    /// @param replicas null to cancel
    /// @return the partition's error code
    public short reassign(String name, @Nullable List<Integer> replicas) {
        var topic = new AlterPartitionReassignmentsRequest.ReassignableTopic().name(name);
        topic.partitions()
                .add(
                        new AlterPartitionReassignmentsRequest.ReassignablePartition()
                                .partitionIndex(0)
                                .replicas(replicas == null ? null : new ArrayList<>(replicas)));
        var request = new AlterPartitionReassignmentsRequest();
        request.topics().add(topic);
        return call(Apis.ALTER_PARTITION_REASSIGNMENTS, request)
                .responses()
                .getFirst()
                .partitions()
                .getFirst()
                .errorCode();
    }

    /// @param type 0 for the preferred replica, 1 for an unclean election
    /// @return the partition's error code
    public short elect(int type, String name, int partition) {
        var wanted = new ElectLeadersRequest.TopicPartitions().topic(name);
        wanted.partitions().add(partition);
        var request =
                new ElectLeadersRequest()
                        .electionType((byte) type)
                        .topicPartitions(new ArrayList<>(List.of(wanted)));
        return call(Apis.ELECT_LEADERS, request)
                .replicaElectionResults()
                .getFirst()
                .partitionResult()
                .getFirst()
                .errorCode();
    }

    /// @param operation 0 to set, 1 to delete, 2 to append, 3 to subtract
    /// @return the resource's error code
    public short alterConfig(
            ConfigResource.Type type, String name, String key, int operation, String value) {
        var resource =
                new IncrementalAlterConfigsRequest.AlterConfigsResource()
                        .resourceType(type.code())
                        .resourceName(name);
        resource.configs()
                .add(
                        new IncrementalAlterConfigsRequest.AlterableConfig()
                                .name(key)
                                .configOperation((byte) operation)
                                .value(value));
        var request = new IncrementalAlterConfigsRequest();
        request.resources().add(resource);
        return call(Apis.INCREMENTAL_ALTER_CONFIGS, request).responses().getFirst().errorCode();
    }

    /// Sets `odradek.balancer.<name>` for the cluster.
    public TestCluster balancer(String name, Object value) {
        alterConfig(
                ConfigResource.Type.BROKER, "", "odradek.balancer." + name, 0, value.toString());
        return this;
    }

    /// Sends an AlterPartition request from the leader that adds all replicas to the ISR.
    public AlterPartitionResponse expandIsr(Uuid topicId, int id, PartitionRegistration partition) {
        return expandIsr(topicId, id, partition, partition.replicas());
    }

    public AlterPartitionResponse expandIsr(
            Uuid topicId,
            int id,
            PartitionRegistration partition,
            List<Integer> isr,
            RawTaggedField... tags) {
        var requested =
                new AlterPartitionRequest.PartitionData()
                        .unknownTaggedFields(List.of(tags))
                        .partitionIndex(id)
                        .leaderEpoch(partition.leaderEpoch())
                        .partitionEpoch(partition.partitionEpoch());
        isr.forEach(replica ->
                requested
                        .newIsrWithEpochs()
                        .add(
                                new AlterPartitionRequest.BrokerState()
                                        .brokerId(replica)
                                        .brokerEpoch(epochs.getOrDefault(replica, -1L))));
        var topic = new AlterPartitionRequest.TopicData().topicId(topicId);
        topic.partitions().add(requested);
        var request =
                new AlterPartitionRequest()
                        .brokerId(partition.leader())
                        .brokerEpoch(epochs.getOrDefault(partition.leader(), -1L));
        request.topics().add(topic);
        return call(Apis.ALTER_PARTITION, request);
    }

    /// An in-memory log that commits on demand.
    public static final class TestLog implements Quorum {
        public final List<VersionedRecord> records = new ArrayList<>();
        final List<CommittedBatch> uncommitted = new ArrayList<>();
        final List<OffsetAndEpoch> snapshots = new ArrayList<>();
        public Set<Integer> voters = Set.of(CONTROLLER);
        public Map<Integer, Short> voterLevels = Map.of();
        public short kraftVersion = 1;
        public ApiError kraftUpgrade = ApiError.NONE;
        int epoch = -1;
        // If set, every append throws this error. Failed appends are still counted.
        public @Nullable Error appendFailure;
        public int appends;
        // Offset 0 holds the epoch's leader change record.
        public long end = 1;
        private final NodeContacts contacts;

        TestLog(NodeContacts contacts) {
            this.contacts = contacts;
        }

        @Override
        public long append(int inEpoch, List<VersionedRecord> batch) {
            appends++;
            if (appendFailure != null) {
                throw appendFailure;
            }
            if (inEpoch != epoch) {
                throw new NotLeaderException(LeaderAndEpoch.unknown(inEpoch));
            }
            records.addAll(batch);
            uncommitted.add(
                    new CommittedBatch(
                            end, end + batch.size() - 1, epoch, 123, batch, BATCH_BYTES));
            end += batch.size();
            return end - 1;
        }

        boolean commitAll(Controller controller) {
            var batches = List.copyOf(uncommitted);
            uncommitted.clear();
            batches.forEach(controller::onCommitted);
            return !batches.isEmpty();
        }

        @Override
        public long nextAppendOffset() {
            return end;
        }

        @Override
        public short kraftVersion() {
            return kraftVersion;
        }

        @Override
        public void upgradeKraftVersion(
                int inEpoch, short version, boolean validateOnly, Consumer<ApiError> done) {
            if (!kraftUpgrade.isFailure() && !validateOnly) {
                kraftVersion = version;
            }
            done.accept(kraftUpgrade);
        }

        @Override
        public void queryHighestLevels(String feature, Consumer<Map<Integer, Short>> onDone) {
            onDone.accept(voterLevels);
        }

        @Override
        public NodeContacts contacts() {
            return contacts;
        }

        @Override
        public Set<Integer> voterIds() {
            return voters;
        }

        @Override
        public void writeSnapshot(
                OffsetAndEpoch id,
                long lastContainedLogTimestampMs,
                Iterable<List<VersionedRecord>> batches,
                Consumer<Boolean> onDone) {
            snapshots.add(id);
            onDone.accept(true);
        }

        @Override
        public void resign(int inEpoch) {
            epoch = -1;
        }
    }

    /// Config rules for three settings and those of the balancer. The value `bad` is always
    /// invalid.
    static final class TestConfigs implements ConfigDefinitions {
        private final Map<Map<String, String>, BalancerConfig> balancers = new HashMap<>();
        int minIsr = 1;

        @Override
        public ProtectedTopics protectedTopics(ConfigsImage configs) {
            return new ProtectedTopics(List.of());
        }

        @Override
        public ApiError validate(
                ConfigResource resource, Map<String, String> all, Map<String, String> before) {
            return all.containsValue("bad")
                    ? new ApiError(ErrorCode.INVALID_CONFIG, "bad")
                    : ApiError.NONE;
        }

        @Override
        public boolean isList(ConfigResource.Type type, String name) {
            return name.equals("cleanup.policy");
        }

        @Override
        public String stored(ConfigResource.Type type, String name, String value) {
            return value.strip();
        }

        @Override
        public @Nullable String defaultValue(ConfigResource.Type type, String name) {
            return name.equals("cleanup.policy") ? "delete" : null;
        }

        @Override
        public @Nullable String topicValue(ConfigsImage configs, String topic, String name) {
            String own = configs.ofTopic(topic).get(name);
            if (own != null) {
                return own;
            }
            String all = configs.value(ConfigResource.ALL_BROKERS, name);
            if (all != null) {
                return all;
            }
            return name.equals("min.insync.replicas") ? Integer.toString(minIsr) : "false";
        }

        @Override
        public List<EffectiveConfig> topicConfigs(
                ConfigsImage configs, Map<String, String> overrides) {
            return List.of(new EffectiveConfig("cleanup.policy", "delete", (byte) 5, false));
        }

        @Override
        public BalancerConfig balancer(ConfigsImage configs) {
            return balancers.computeIfAbsent(
                    configs.of(ConfigResource.ALL_BROKERS), TestConfigs::parseBalancer);
        }

        private static BalancerConfig parseBalancer(Map<String, String> stored) {
            var set = new HashMap<String, String>();
            stored.forEach((name, value) -> set.put(name.replace("odradek.balancer.", ""), value));
            var drain = new TreeSet<Integer>();
            set.getOrDefault("drain", "")
                    .replace(',', '\n')
                    .lines()
                    .forEach(id -> drain.add(Integer.valueOf(id)));
            return new BalancerConfig(
                    new BalancerSettings(
                            BalancerMode.valueOf(
                                    set.getOrDefault("mode", "off").toUpperCase(Locale.ROOT)),
                            drain,
                            topic -> topic.matches(set.getOrDefault("exclude", "")),
                            Long.parseLong(set.getOrDefault("dead.ms", "1800000")),
                            Integer.parseInt(set.getOrDefault("disk.percent", "80")),
                            Long.parseLong(set.getOrDefault("bytes.per.second", "52428800")),
                            Long.parseLong(set.getOrDefault("frozen.ms", "1500"))),
                    List.of());
        }

        @Override
        public long replicaLagMsMax() {
            return 30_000;
        }

        @Override
        public int staticMinInsyncReplicas() {
            return minIsr;
        }
    }
}
