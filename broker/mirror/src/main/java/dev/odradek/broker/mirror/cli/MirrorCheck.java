package dev.odradek.broker.mirror.cli;

import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;

import dev.odradek.broker.mirror.cluster.ClusterView;
import dev.odradek.broker.mirror.cluster.MirrorException;
import dev.odradek.broker.mirror.cluster.TopicConfigs;
import dev.odradek.broker.mirror.groups.GroupOffsets;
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
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// Finds what would prevent mirroring, and changes nothing.
final class MirrorCheck {
    /// The Fetch version of Kafka 2.1, which has leader epochs and zstd.
    private static final int FETCH_VERSION_MIN = 10;

    private static final int METADATA_OPERATIONS_SINCE = 8;
    private static final int UNKNOWN_OPERATIONS = Integer.MIN_VALUE;
    private static final int TOPICS_PER_REQUEST = 50;

    private final BlockingCluster source;
    private final BlockingCluster target;
    private final MirrorOptions options;
    private final Output output;

    /// A copier that restarts only warns, because one bad topic or broker must not let the records
    /// of all others expire.
    private boolean isResuming;

    private int errors;

    MirrorCheck(
            BlockingCluster source, BlockingCluster target, MirrorOptions options, Output output) {
        this.source = source;
        this.target = target;
        this.options = options;
        this.output = output;
    }

    boolean run() {
        ClusterView from = source.connect();
        ClusterView to = target.connect();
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
        topics.stream().filter(topic -> topic.endsWith("-repartition")).forEach(this::warnOfPurges);
        checkBrokers(source);
        checkBrokers(target);
        checkTargetSoftware(to);
        checkPermissions(source, topics, READ, DESCRIBE_CONFIGS);
        checkPermissions(target, topics, READ, WRITE, DELETE, ALTER, ALTER_CONFIGS);
        topics.stream()
                .filter(topic -> !to.topics().containsKey(topic))
                .gather(Gatherers.<String>windowFixed(TOPICS_PER_REQUEST))
                .forEach(batch -> checkCreation(batch, from));
        if (!isResuming) {
            summarize(topics, from.partitions(topics).size(), checkGroups());
        }
        return errors == 0;
    }

    /// Returns the topics whose names are taken by anything but a mirror of this source.
    private Set<String> checkNames(List<String> topics, ClusterView from, ClusterView to) {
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
                        fail(
                                "Cannot read the configs of topic "
                                        + topic
                                        + " in the target: "
                                        + error));
        taken.forEach((topic, config) -> {
            if (config.mirror() instanceof TopicMirror mirror) {
                fail(
                        "Topic %s in the target is a mirror of another cluster, %s. Check --source"
                                .formatted(topic, mirror.sourceClusterId()));
            } else if (to.leader(new TopicPartition(topic, 0)).epoch()
                    >= TopicMirror.EPOCH_DISTANCE) {
                // Its leader epochs are all that remains of a mirror after the stop.
                output.warning("Skipping topic " + topic + ", whose mirror was stopped");
            } else {
                fail(
                        "Topic %s already exists in the target. Delete it there, or exclude it from --topics"
                                .formatted(topic));
            }
        });
        return taken.keySet();
    }

    private void warnOfPurges(String topic) {
        output.warning(
                "Kafka Streams purges %s within seconds, so its mirror halts if the copy lags, and no group offsets are copied until you delete that mirror"
                        .formatted(topic));
    }

    private void checkBrokers(BlockingCluster cluster) {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName(PeerChannels.SOFTWARE_NAME)
                        .clientSoftwareVersion(PeerChannels.SOFTWARE_VERSION);
        var versions = cluster.sendToAll(Apis.API_VERSIONS, request);
        versions.errors()
                .forEach((id, error) ->
                        fail(
                                "Cannot reach broker %s at its advertised address. %s"
                                        .formatted(id, error.message())));
        versions.values()
                .forEach((id, response) -> {
                    if (!isSupported(response)) {
                        fail(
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

    private void checkTargetSoftware(ClusterView to) {
        List<Integer> unable = target.brokersWithoutMirrors();
        if (unable.size() == to.brokers().size()) {
            fail(
                    "The target cannot mirror: all its brokers run Kafka or an older Odradek release. Upgrade them, or check --target");
        } else if (!unable.isEmpty()) {
            output.warning(
                    "Brokers %s of the target run Kafka or an older Odradek release. Copying waits while they lead a mirror"
                            .formatted(unable));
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
                fail(
                        "The user of the %s needs the permissions %s on topic %s"
                                .formatted(cluster.remote(), missing, topic.name()));
            }
        }
    }

    private void checkCreation(List<String> topics, ClusterView from) {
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
            ErrorCode error = ErrorCode.of(topic.errorCode());
            // A second copier may have just created it.
            if (error != ErrorCode.NONE && error != ErrorCode.TOPIC_ALREADY_EXISTS) {
                fail(
                        "The target cannot create the mirror %s: %s (%s)"
                                .formatted(topic.name(), topic.errorMessage(), error));
            }
        }
    }

    /// Returns the number of groups.
    private int checkGroups() {
        var groups = source.call(remote -> new GroupOffsets(remote).read(options.groups()));
        groups.errors()
                .forEach((group, error) ->
                        output.warning("Cannot read group " + group + " of the source: " + error));
        for (String group : groups.values().keySet()) {
            // A heartbeat without a member changes nothing. Any broker first checks it for Read.
            var response = target.send(Apis.HEARTBEAT, new HeartbeatRequest().groupId(group));
            if (response.errorCode() == ErrorCode.GROUP_AUTHORIZATION_FAILED.code()) {
                fail("The user of the target needs the permission READ on group " + group);
            }
        }
        return groups.values().size();
    }

    private void summarize(List<String> topics, int partitions, int groups) {
        if (errors == 0) {
            output.print(
                    "ready",
                    "Ready to mirror. Topics: %s, partitions: %s, groups: %s"
                            .formatted(topics.size(), partitions, groups),
                    json ->
                            json.field("topics", topics)
                                    .field("partitions", partitions)
                                    .field("groups", groups));
        }
    }

    private void fail(String message) {
        if (isResuming) {
            output.warning(message);
        } else {
            errors++;
            output.error(message);
        }
    }
}
