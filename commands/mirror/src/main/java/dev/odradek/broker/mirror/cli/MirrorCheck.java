package dev.odradek.broker.mirror.cli;

import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;

import dev.odradek.broker.mirror.cluster.LogOffset;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.groups.RemoteGroups;
import dev.odradek.broker.mirror.topics.MirroredTopics;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateTopicsRequest;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopic;
import dev.odradek.wire.message.CreateTopicsRequest.CreatableTopicConfig;
import dev.odradek.wire.message.HeartbeatRequest;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Finds what would prevent mirroring, and changes nothing.
final class MirrorCheck {
    /// The Fetch version of Kafka 2.1, which has leader epochs and zstd.
    private static final int FETCH_VERSION_MIN = 10;

    private static final int METADATA_OPERATIONS_SINCE = 8;
    private static final int UNKNOWN_OPERATIONS = Integer.MIN_VALUE;
    private static final int TOPICS_PER_REQUEST = 50;
    private static final int HEARTBEATS_IN_FLIGHT = 200;
    private static final String REPARTITION = "-repartition";
    private static final List<String> TIERING =
            List.of("remote.storage.enable", "confluent.tier.enable", "redpanda.remote.write");

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final MirrorOptions options;
    private final Output output;
    private final Problems errors = new Problems();
    private final Problems warnings = new Problems();

    /// Whether the `run` command is continuing existing mirrors of this source. Errors are then
    /// only warnings, because one bad topic or broker must not keep the copier from restarting
    /// while the records of all other topics expire.
    private boolean isResuming;

    /// The target's default replication factor, once a validation of topic creation has returned
    /// it.
    private int replicationFactor = 1;

    MirrorCheck(
            BlockingCluster source, BlockingCluster target, MirrorOptions options, Output output) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.output = output;
    }

    boolean run() {
        RemoteMetadata from = source.connect();
        RemoteMetadata to = target.connect();
        if (from.clusterId().equals(to.clusterId())) {
            throw new MirrorException(
                    "The source and the target are the same cluster, %s. Check bootstrap.servers, or format the target with another cluster ID"
                            .formatted(to.clusterId()));
        }
        var topics = new ArrayList<>(MirroredTopics.select(from, options.topics()));
        if (topics.isEmpty()) {
            output.warning(
                    "No topic of the source matches --topics, or the user may not describe it");
        }
        topics.removeAll(checkNames(topics, from, to));
        var newTopics = topics.stream().filter(topic -> !to.topics().containsKey(topic)).toList();
        int groups;
        try {
            checkBrokers(source);
            checkBrokers(target);
            checkTargetSoftware(to);
            checkClusterPermission(topics);
            checkPermissions(source, topics, READ, DESCRIBE_CONFIGS);
            checkPermissions(target, topics, READ, WRITE, DELETE, ALTER, ALTER_CONFIGS);
            newTopics.stream()
                    .gather(Gatherers.<String>windowFixed(TOPICS_PER_REQUEST))
                    .forEach(batch -> checkCreation(batch, from));
            topics.stream()
                    .filter(topic -> topic.endsWith(REPARTITION))
                    .forEach(this::warnOfPurges);
            if (isResuming) {
                return true;
            }
            var configs = source.call(remote -> TopicConfigs.read(remote, newTopics)).values();
            configs.forEach(this::warnOfTiering);
            warnOfRetention(configs, from);
            groups = checkGroups(Set.copyOf(topics));
        } finally {
            warnings.print(Output.WARNING, output);
            errors.print(isResuming ? Output.WARNING : Output.ERROR, output);
        }
        if (errors.isEmpty()) {
            var sizes = DiskUsage.read(source);
            warnOfSpace(sizes.bytes(from.partitions(newTopics)));
            var partitions = from.partitions(topics);
            summarize(topics, partitions.size(), groups, sizes.bytes(partitions));
        }
        return errors.isEmpty();
    }

    /// Returns the topics whose names are taken by anything but a mirror of this source.
    private Set<String> checkNames(List<String> topics, RemoteMetadata from, RemoteMetadata to) {
        var existing = topics.stream().filter(to.topics()::containsKey).toList();
        var configs = target.call(remote -> TopicConfigs.read(remote, existing));
        var taken = new TreeMap<>(configs.values());
        boolean hasMirrors =
                taken.values()
                        .removeIf(each ->
                                each.mirror() instanceof TopicMirror mirror
                                        && mirror.sourceClusterId().equals(from.clusterId()));
        isResuming = hasMirrors && options.command() == MirrorOptions.Command.RUN;
        configs.errors()
                .forEach((topic, error) ->
                        errors.add(
                                "Cannot read the configs of topic ",
                                topic,
                                " in the target: " + error));
        taken.forEach((topic, config) -> {
            if (config.mirror() instanceof TopicMirror mirror) {
                errors.add(
                        "Topic ",
                        topic,
                        " in the target is a mirror of another cluster, %s. Check --source"
                                .formatted(mirror.sourceClusterId()));
            } else if (to.leader(new TopicPartition(topic, 0)).epoch()
                    >= TopicMirror.EPOCH_DISTANCE) {
                // The topic was a mirror until a `stop` command. Only its very high leader epochs
                // still show that.
                warnings.add("Skipping topic ", topic, ", whose mirror was stopped");
            } else {
                errors.add(
                        "Topic ",
                        topic,
                        " already exists in the target. Delete it there, or exclude it from --topics");
            }
        });
        return taken.keySet();
    }

    private void warnOfPurges(String topic) {
        warnings.add(
                "Kafka Streams purges ",
                topic,
                " within seconds, so its mirror halts if the copy lags, and no group offsets are copied until you delete that mirror");
    }

    private void warnOfTiering(String topic, TopicConfigs configs) {
        if (TIERING.stream().map(configs.values()::get).anyMatch("true"::equals)) {
            warnings.add(
                    "Topic ",
                    topic,
                    " is tiered in the source. Its remote records are copied too, but the size may omit them");
        }
    }

    private void warnOfRetention(Map<String, TopicConfigs> configs, RemoteMetadata from) {
        var expiring =
                configs.entrySet().stream()
                        .filter(each -> hasRetention(each.getValue().values()))
                        .map(Map.Entry::getKey)
                        .filter(topic -> !topic.endsWith(REPARTITION))
                        .toList();
        var starts =
                source.call(remote -> LogOffset.START.read(remote, from.partitions(expiring)))
                        .values();
        starts.values().removeIf(start -> start == 0);
        for (String topic :
                starts.keySet().stream().map(TopicPartition::topic).distinct().toList()) {
            warnings.add(
                    "The source already deletes old records of topic ",
                    topic,
                    ", whose mirror halts if retention overtakes the first copy. Raise its retention in the source until the copy has caught up");
        }
    }

    private static boolean hasRetention(Map<String, String> configs) {
        return configs.getOrDefault("cleanup.policy", "").contains("delete")
                && !("-1".equals(configs.get("retention.ms"))
                        && "-1".equals(configs.get("retention.bytes")));
    }

    private void warnOfSpace(@Nullable Long bytes) {
        if (bytes != null
                && DiskUsage.read(target).usableBytes() instanceof Long usable
                && usable < bytes * replicationFactor) {
            output.warning(
                    "The new mirrors need %s at replication factor %s, but the target has only %s of usable space. Add disk space, or select fewer topics"
                            .formatted(
                                    Output.size(bytes * replicationFactor),
                                    replicationFactor,
                                    Output.size(usable)));
        }
    }

    private void checkBrokers(BlockingCluster cluster) {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName(PeerChannels.SOFTWARE_NAME)
                        .clientSoftwareVersion(PeerChannels.SOFTWARE_VERSION);
        var versions = cluster.sendToAll(Apis.API_VERSIONS, request);
        versions.errors()
                .forEach((id, error) ->
                        errors.add(
                                "Cannot reach broker %s at its advertised address. %s"
                                        .formatted(id, error.message())));
        versions.values()
                .forEach((id, response) -> {
                    if (!isSupported(response)) {
                        errors.add(
                                "Broker %s of the %s is older than Kafka 2.1. Upgrade it first"
                                        .formatted(id, cluster.remote()));
                    }
                });
    }

    static boolean isSupported(ApiVersionsResponse broker) {
        return broker.apiKeys().stream()
                .filter(api -> api.apiKey() == ApiKey.FETCH.id())
                .anyMatch(api -> api.maxVersion() >= FETCH_VERSION_MIN);
    }

    private void checkTargetSoftware(RemoteMetadata to) {
        List<Integer> unable = target.brokersWithoutMirrors();
        if (unable.size() == to.brokers().size()) {
            errors.add(
                    "The target cannot mirror: all its brokers run Kafka or an older Odradek release. Upgrade them, or check --target");
        } else if (!unable.isEmpty()) {
            output.warning(
                    "Brokers %s of the target run Kafka or an older Odradek release. Copying waits while they lead a mirror"
                            .formatted(unable));
        }
    }

    private void checkClusterPermission(List<String> topics) {
        if (ClusterPermission.isMissing(target, topics)) {
            errors.add(ClusterPermission.MISSING);
            // Without ALTER on the cluster no topic can be copied, so fail even if the copier is
            // resuming.
            isResuming = false;
        }
    }

    private void checkPermissions(
            BlockingCluster cluster, List<String> topics, AclOperation... needed) {
        var request =
                new MetadataRequest()
                        .allowAutoTopicCreation(false)
                        .topics(
                                topics.stream()
                                        .map(name -> new MetadataRequestTopic().name(name))
                                        .toList());
        RequestBuilder<MetadataRequest> builder =
                version ->
                        request.includeTopicAuthorizedOperations(
                                version >= METADATA_OPERATIONS_SINCE);
        for (var topic :
                cluster.call(remote -> remote.sendToAny(Apis.METADATA, builder)).topics()) {
            boolean isHidden = topic.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code();
            int granted = isHidden ? 0 : topic.topicAuthorizedOperations();
            var missing =
                    Stream.of(needed).filter(each -> (granted >> each.code() & 1) == 0).toList();
            if (granted != UNKNOWN_OPERATIONS && !missing.isEmpty()) {
                errors.add(
                        "The user of the %s needs the permissions %s on topic "
                                .formatted(cluster.remote(), missing),
                        String.valueOf(topic.name()),
                        "");
            }
        }
    }

    private void checkCreation(List<String> topics, RemoteMetadata from) {
        var mirror =
                TopicMirror.copying(
                        from.clusterId(),
                        Uuid.ZERO,
                        TopicMirror.DEFAULT_SIZE_LIMIT,
                        0,
                        TopicMirror.EPOCH_DISTANCE);
        var request = new CreateTopicsRequest().validateOnly(true);
        for (String name : topics) {
            var topic =
                    new CreatableTopic()
                            .name(name)
                            .numPartitions(from.partitionCount(name))
                            .replicationFactor((short) -1);
            topic.configs()
                    .add(
                            new CreatableTopicConfig()
                                    .name(TopicMirror.CONFIG)
                                    .value(mirror.toString()));
            topic.configs().add(new CreatableTopicConfig().name(TopicMirror.SIZE_LIMIT).value("0"));
            request.topics().add(topic);
        }
        for (var topic : target.send(Apis.CREATE_TOPICS, request).topics()) {
            replicationFactor = Math.max(replicationFactor, topic.replicationFactor());
            ErrorCode error = ErrorCode.of(topic.errorCode());
            // An existing topic is no error, because a second copier may have just created the
            // mirror.
            if (error != ErrorCode.NONE && error != ErrorCode.TOPIC_ALREADY_EXISTS) {
                errors.add(
                        "The target cannot create the mirror ",
                        topic.name(),
                        ": %s (%s)".formatted(topic.errorMessage(), error));
            }
        }
    }

    /// Checks that the groups can be read on the source and committed on the target. Returns the
    /// number of matching groups that were read.
    private int checkGroups(Set<String> topics) {
        var groups = source.call(remote -> new RemoteGroups(remote).read(options.groups()));
        groups.errors()
                .forEach((group, error) ->
                        warnings.add("Cannot read group ", group, " of the source: " + error));
        var copied = new TreeMap<>(groups.values());
        copied.values()
                .removeIf(offsets ->
                        offsets.keySet().stream().noneMatch(each -> topics.contains(each.topic())));
        target.callForEach(copied.keySet(), HEARTBEATS_IN_FLIGHT, this::checkGroup);
        return groups.values().size();
    }

    /// Checks that the target's user has the Read permission on a group. It sends a heartbeat
    /// without a member ID, which changes nothing. Any broker will do, because it checks the
    /// permission first.
    private CompletableFuture<?> checkGroup(String group) {
        return target.remote()
                .sendToAny(Apis.HEARTBEAT, _ -> new HeartbeatRequest().groupId(group))
                .thenAccept(response -> {
                    if (response.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
                        errors.add(
                                "The user of the target needs the permission READ on group ",
                                group,
                                "");
                    }
                });
    }

    private void summarize(List<String> topics, int partitions, int groups, @Nullable Long bytes) {
        output.print(
                "ready",
                "Ready to mirror. Topics: %s, partitions: %s, groups: %s, size: %s"
                        .formatted(
                                topics.size(),
                                partitions,
                                groups,
                                bytes == null ? "unknown" : Output.size(bytes)),
                json ->
                        json.field("topics", topics)
                                .field("partitions", partitions)
                                .field("groups", groups)
                                .field("bytes", bytes));
    }
}
