package dev.odradek.broker.metadata;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.Listener;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.table.QuorumSettings;
import dev.odradek.log.LogEnvironment;
import dev.odradek.log.LogScheduler;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.raft.core.QuorumConfig;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.ReplicaKey;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.driver.MetadataQuorumConfig;
import dev.odradek.raft.store.DamagePolicy;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.PartitionMetadataLog;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Sets up the metadata quorum from a node's configuration.
public final class QuorumSetup {
    private static final int QUEUE_CAPACITY = 1_000_000;
    private static final int SNAPSHOT_WORKERS = 1;
    private static final short KRAFT_VERSION_MAX = 1;

    private QuorumSetup() {}

    /// @param directoryId the ID of the metadata directory
    /// @param advertised this node's advertised controller listeners
    public static MetadataQuorumConfig settings(
            BrokerConfig config, String clusterId, Uuid directoryId, List<Listener> advertised) {
        var local =
                new VoterNode(
                        new ReplicaKey(config.nodeId(), directoryId),
                        endpoints(advertised),
                        (short) 0,
                        KRAFT_VERSION_MAX);
        var core =
                new QuorumConfig(
                        local,
                        config.isController(),
                        bootstrapServers(config),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_AUTO_JOIN_ENABLE),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_ELECTION_TIMEOUT_MS),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_FETCH_TIMEOUT_MS),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_ELECTION_BACKOFF_MAX_MS),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_REQUEST_TIMEOUT_MS),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_RETRY_BACKOFF_MS),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_FETCH_MAX_BYTES),
                        config.get(QuorumSettings.CONTROLLER_QUORUM_FETCH_SNAPSHOT_MAX_BYTES));
        return new MetadataQuorumConfig(
                clusterId,
                core,
                staticVoters(config),
                config.get(QuorumSettings.METADATA_MAX_RETENTION_BYTES),
                config.get(QuorumSettings.METADATA_MAX_RETENTION_MS));
    }

    private static List<QuorumEndpoint> endpoints(List<Listener> advertised) {
        return advertised.stream()
                .map(listener ->
                        new QuorumEndpoint(
                                listener.name(), String.valueOf(listener.host()), listener.port()))
                .toList();
    }

    private static List<QuorumEndpoint> bootstrapServers(BrokerConfig config) {
        String listener = config.listeners().controllerNames().getFirst();
        return config.bootstrapControllers().stream()
                .map(server -> new QuorumEndpoint(listener, server.host(), server.port()))
                .toList();
    }

    public static VoterSet staticVoters(BrokerConfig config) {
        String listener = config.listeners().controllerNames().getFirst();
        List<VoterNode> voters = new ArrayList<>();
        for (var voter : config.voters()) {
            voters.add(
                    VoterNode.ofStatic(
                            voter.id(),
                            new QuorumEndpoint(
                                    listener, voter.address().host(), voter.address().port())));
        }
        return new VoterSet(voters);
    }

    /// Opens the metadata log. The caller has locked the directory.
    static PartitionMetadataLog openLog(BrokerConfig config, NodeEnvironment environment)
            throws IOException {
        return PartitionMetadataLog.open(
                new LogEnvironment(
                        environment.clock(),
                        environment.handles(),
                        background(environment),
                        environment.random(),
                        ProducerSettings.defaults(),
                        environment.flushes(),
                        _ -> false),
                config.metadataLogDir(),
                segmentBytes(config),
                config.get(QuorumSettings.METADATA_LOG_SEGMENT_MS),
                DamagePolicy.of(
                        config.isController(),
                        Math.max(config.voters().size(), config.bootstrapControllers().size())));
    }

    static MetadataStore openStore(
            BrokerConfig config, NodeEnvironment environment, PartitionMetadataLog records)
            throws IOException {
        return MetadataStore.open(
                environment.disk(),
                config.metadataLogDir().resolve(PartitionMetadataLog.DIRECTORY_NAME),
                records);
    }

    private static int segmentBytes(BrokerConfig config) {
        Integer internal = config.get(QuorumSettings.INTERNAL_METADATA_LOG_SEGMENT_BYTES);
        return internal == null ? config.get(QuorumSettings.METADATA_LOG_SEGMENT_BYTES) : internal;
    }

    private static LogScheduler background(NodeEnvironment environment) {
        var queue = environment.tasks().queue("metadata-log-timer", QUEUE_CAPACITY);
        var workers = environment.tasks().pool("metadata-log-worker", SNAPSHOT_WORKERS);
        return new LogScheduler() {
            @Override
            public void run(Runnable task) {
                workers.execute(task);
            }

            @Override
            public void schedule(long delayMs, Runnable task) {
                queue.schedule(delayMs, () -> workers.execute(task));
            }
        };
    }
}
