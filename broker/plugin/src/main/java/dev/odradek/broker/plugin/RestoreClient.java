package dev.odradek.broker.plugin;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The requests of the tools for tiered storage, sent with Kafka's clients. Each call blocks, has a
/// timeout, and throws [ClusterClient.RequestFailedException] if it fails.
public interface RestoreClient extends ClusterClient {
    /// A record without a key.
    @SuppressWarnings("ArrayRecordComponent") // Never compared.
    record Value(int partition, byte[] bytes) {}

    /// The log of a partition's leader.
    ///
    /// @param epochEnds for each requested leader epoch, the offset at which the later ones begin
    record LeaderLog(
            long startOffset,
            long localStartOffset,
            long endOffset,
            Map<Integer, Long> epochEnds) {}

    /// A producer in one partition.
    ///
    /// @param coordinatorEpoch that of its last marker, or -1
    record ProducerState(long id, short epoch, int coordinatorEpoch, long transactionFirstOffset) {}

    /// Returns the IDs of the topics that the client may describe, by name.
    Map<String, Uuid> topicIds();

    /// Returns the effective settings of a broker, without passwords.
    Map<String, String> brokerSettings(int broker);

    /// Returns the names of a broker's loggers.
    Set<String> loggers(int broker);

    /// @param replicationFactor -1 for the cluster's default
    void createTopic(
            String name,
            int partitions,
            short replicationFactor,
            Map<String, String> configs,
            boolean validateOnly);

    /// @param value null to delete the config
    void setTopicConfig(String topic, String name, @Nullable String value);

    /// Like [#readRecords], without keys and tombstones.
    default void read(String topic, Set<Integer> partitions, Consumer<Value> onValue) {
        readRecords(
                topic,
                partitions,
                (partition, _, value) -> {
                    if (value != null) {
                        onValue.accept(new Value(partition, value));
                    }
                });
    }

    /// Writes records in order, each at most once, and waits until all are committed.
    void write(String topic, Stream<Value> values);

    /// Returns the end offsets of those partitions whose leaders respond within a few seconds.
    Map<Integer, Long> endOffsets(String topic, Set<Integer> partitions);

    /// Advances the log start offset of a partition. Needs no permission to delete if it has
    /// reached `offset`.
    void deleteRecordsBefore(String topic, int partition, long offset);

    /// Returns the producers that have an open transaction, for the partitions that have any.
    Map<Integer, List<ProducerState>> openTransactions(String topic);

    /// Returns the address of a partition's leader.
    PeerAddress leader(String topic, int partition);

    /// @param epochs none of them above the current leader epoch
    LeaderLog leaderLog(String topic, int partition, Set<Integer> epochs);
}
