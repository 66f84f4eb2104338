package dev.odradek.broker.check;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.broker.peer.PeerChannels;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.log.checkpoint.MetaProperties;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.Endpoint;
import dev.odradek.wire.DescribeQuorumMessages;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeQuorumResponse.ReplicaState;
import dev.odradek.wire.message.MetadataRequest;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/// Predicts whether the active controller will accept the broker's feature levels, node ID and
/// directory IDs, and whether the broker can then replicate.
final class RegistrationCheck {
    private static final int PROBED_BROKERS_MAX = 3;

    private final BrokerConfig config;
    private final NodeDirectories directories;
    private final ClusterImage image;
    private final PeerProbe probe;
    private final Findings findings;

    /// @param image the node's copy of the metadata, which is empty before its first start
    RegistrationCheck(
            BrokerConfig config,
            NodeDirectories directories,
            ClusterImage image,
            PeerProbe probe,
            Findings findings) {
        this.config = config;
        this.directories = directories;
        this.image = image;
        this.probe = probe;
        this.findings = findings;
    }

    /// @param leader the address of the active controller
    /// @param isRunningHere whether a process on this machine has locked the metadata directory
    void run(PeerAddress leader, boolean isRunningHere) {
        checkFeatures(leader);
        image.brokers()
                .values()
                .forEach(broker -> checkDirectoryIds(broker.id(), broker.directories()));
        for (ReplicaState node : runningNodes(leader)) {
            checkDirectoryIds(node.replicaId(), List.of(node.replicaDirectoryId()));
            if (node.replicaId() == config.nodeId()) {
                checkIsThisNode(node.replicaDirectoryId(), isRunningHere);
            }
        }
        checkReplication();
    }

    private void checkFeatures(PeerAddress leader) {
        var request =
                new ApiVersionsRequest()
                        .clientSoftwareName(PeerChannels.SOFTWARE_NAME)
                        .clientSoftwareVersion(PeerChannels.SOFTWARE_VERSION);
        Map<String, Short> levels = new TreeMap<>();
        if (probe.toController(leader, Apis.API_VERSIONS, request).join()
                instanceof PeerOutcome.Responded(var response, _)) {
            response.finalizedFeatures()
                    .forEach(feature -> levels.put(feature.name(), feature.maxVersionLevel()));
        }
        if (levels.isEmpty()) {
            findings.unchecked(
                    Area.CLUSTER,
                    "The active controller's feature levels, which it did not report");
        }
        ClusterCheck.checkFeatures(config, levels, findings);
    }

    /// Returns the nodes that are fetching the metadata log, and its leader.
    private List<ReplicaState> runningNodes(PeerAddress leader) {
        List<ReplicaState> nodes = describeQuorum(leader);
        // The newest timestamp is the leader's own, so this machine's clock does not matter.
        long nowMs = nodes.stream().mapToLong(ReplicaState::lastFetchTimestamp).max().orElse(-1);
        if (nowMs < 0) {
            findings.unchecked(
                    Area.CLUSTER,
                    "Whether another broker has the same node.id, because the active controller did"
                            + " not describe the quorum; the node needs Describe on the cluster for that");
            return List.of();
        }
        long sinceMs = nowMs - config.get(QuorumSettings.CONTROLLER_QUORUM_FETCH_TIMEOUT_MS);
        return nodes.stream().filter(node -> node.lastFetchTimestamp() >= sinceMs).toList();
    }

    private List<ReplicaState> describeQuorum(PeerAddress leader) {
        var request = DescribeQuorumMessages.request();
        if (probe.toController(leader, Apis.DESCRIBE_QUORUM, request).join()
                instanceof PeerOutcome.Responded(var response, _)) {
            return response.topics().stream()
                    .flatMap(each -> each.partitions().stream())
                    .flatMap(each ->
                            Stream.concat(each.currentVoters().stream(), each.observers().stream()))
                    .toList();
        }
        return List.of();
    }

    /// @param metadataDirectory that of the running node with this node's ID; zero for a static
    ///   voter, and before Kafka 3.9
    private void checkIsThisNode(Uuid metadataDirectory, boolean isRunningHere) {
        boolean isOther =
                metadataDirectory.equals(Uuid.ZERO)
                        ? !isRunningHere && image.brokers().isEmpty()
                        : !hasId(config.metadataLogDir(), List.of(metadataDirectory));
        if (isOther) {
            reject(
                    "a node with node.id=%d is running on other directories; stop it, or use another ID"
                            .formatted(config.nodeId()));
        } else if (!isRunningHere) {
            findings.warning(
                    Area.CLUSTER,
                    "A node with node.id="
                            + config.nodeId()
                            + " is running, but was not found on this machine. The broker cannot"
                            + " register until that node has stopped");
        }
    }

    private void checkDirectoryIds(int owner, List<Uuid> ids) {
        for (Path directory : config.logDirs()) {
            if (owner != config.nodeId() && hasId(directory, ids)) {
                reject(
                        "%s is a copy of a directory of node %d; format a new directory instead"
                                .formatted(directory, owner));
            }
        }
    }

    private boolean hasId(Path directory, List<Uuid> ids) {
        MetaProperties properties = directories.formatted().get(directory);
        return properties != null
                && properties.directoryId() != null
                && ids.contains(properties.directoryId());
    }

    /// A failure is only a warning, because dynamic settings may replace the listener's
    /// credentials.
    private void checkReplication() {
        String listener = config.listeners().interBroker();
        List<PeerAddress> others =
                image.brokers().values().stream()
                        .filter(broker -> broker.isActive() && broker.id() != config.nodeId())
                        .flatMap(broker -> broker.endpoint(listener).stream())
                        .map(Endpoint::address)
                        .limit(PROBED_BROKERS_MAX)
                        .toList();
        for (PeerAddress address : others) {
            var request = new MetadataRequest().topics(List.of());
            if (probe.toBroker(address, Apis.METADATA, request).join()
                    instanceof PeerOutcome.Failed) {
                String reason =
                        probe.acceptsConnections(address)
                                ? probe.describeFailure(
                                        address, listener, config.listeners().protocol(listener))
                                : address
                                        + " accepts no connections; check that broker and the network";
                findings.warning(
                        Area.NETWORK, "The broker cannot replicate from another: " + reason);
            }
        }
    }

    private void reject(String reason) {
        findings.problem(
                Area.CLUSTER, "The controller will reject the broker's registration: " + reason);
    }
}
