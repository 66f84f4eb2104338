package dev.odradek.broker.mirror.cli;

import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.AclOperation.WRITE;

import dev.odradek.broker.mirror.cluster.RemoteMetadata;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.metadata.AclOperation;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataRequest.MetadataRequestTopic;
import java.util.Collection;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;

/// Checks that all brokers are reachable and recent enough, and that the users have their
/// permissions on the topics.
record AccessCheck(BlockingCluster source, BlockingCluster target, CheckFindings findings) {
    /// The Fetch version of Kafka 2.1, which has leader epochs and zstd.
    private static final int FETCH_VERSION_MIN = 10;

    private static final int METADATA_OPERATIONS_SINCE = 8;
    private static final int UNKNOWN_OPERATIONS = Integer.MIN_VALUE;

    /// Returns the APIs that every responding broker of the source supports.
    Set<ApiKey> checkBrokers(RemoteMetadata to) {
        var supported = EnumSet.allOf(ApiKey.class);
        for (ApiVersionsResponse broker : checkVersions(source)) {
            supported.removeIf(
                    key -> broker.apiKeys().stream().noneMatch(api -> api.apiKey() == key.id()));
        }
        checkVersions(target);
        checkTargetSoftware(to);
        return supported;
    }

    void checkPermissions(List<String> topics) {
        checkPermissions(source, topics, READ, DESCRIBE_CONFIGS);
        checkPermissions(target, topics, READ, WRITE, DELETE, ALTER, ALTER_CONFIGS);
    }

    private Collection<ApiVersionsResponse> checkVersions(BlockingCluster cluster) {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName(PeerChannels.SOFTWARE_NAME)
                        .clientSoftwareVersion(PeerChannels.SOFTWARE_VERSION);
        var versions = cluster.sendToAll(Apis.API_VERSIONS, request);
        versions.errors()
                .forEach((id, error) ->
                        findings.errors()
                                .add(
                                        "Cannot reach broker %s at its advertised address. %s"
                                                .formatted(id, error.message())));
        versions.values()
                .forEach((id, response) -> {
                    if (!isSupported(response)) {
                        findings.errors()
                                .add(
                                        "Broker %s of the %s is older than Kafka 2.1. Upgrade it first"
                                                .formatted(id, cluster.remote()));
                    }
                });
        return versions.values().values();
    }

    static boolean isSupported(ApiVersionsResponse broker) {
        return broker.apiKeys().stream()
                .filter(api -> api.apiKey() == ApiKey.FETCH.id())
                .anyMatch(api -> api.maxVersion() >= FETCH_VERSION_MIN);
    }

    private void checkTargetSoftware(RemoteMetadata to) {
        List<Integer> unable = target.brokersWithoutMirrors();
        if (unable.size() == to.brokers().size()) {
            findings.errors()
                    .add(
                            "The target cannot mirror: all its brokers run Kafka or an older Odradek release. Upgrade them, or check --target");
        } else if (!unable.isEmpty()) {
            findings.warnings()
                    .add(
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
                findings.errors()
                        .add(
                                "The user of the %s needs the permissions %s on topic "
                                        .formatted(cluster.remote(), missing),
                                String.valueOf(topic.name()),
                                "");
            }
        }
    }
}
