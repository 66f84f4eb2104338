package dev.odradek.broker.request.legacy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.FetchKey;
import dev.odradek.broker.partition.Partition;
import dev.odradek.wire.codec.Uuid;
import java.util.HashMap;
import java.util.Map;

/// Remembers how far a connection's fetches have read past batches without messages, because an old
/// client cannot advance its own offset past them.
@OwnedBy("the connection's event loop")
final class SkippedOffsets {
    private static final int PARTITIONS_MAX = 1_000;

    /// The offset at which a client's fetch began, with the topic ID and leader epoch of the log.
    /// Committed records do not change within a leader epoch, so a later fetch with an equal origin
    /// can skip the same batches.
    record Origin(Uuid topicId, int leaderEpoch, long offset) {}

    private record Skip(Origin from, long toOffset) {}

    private final Map<FetchKey, Skip> skips = new HashMap<>();
    private long fetches;

    /// Returns the connection's instance, and counts the fetch. Called once for each fetch.
    static SkippedOffsets onFetch(ConnectionState connection) {
        SkippedOffsets offsets = connection.attach(SkippedOffsets.class, SkippedOffsets::new);
        offsets.fetches++;
        return offsets;
    }

    /// Advances a partition's fetch offset past the batches that an earlier fetch has skipped, if
    /// that fetch began at the same offset in the same topic and leader epoch.
    void resume(FetchedPartition partition, Partition hosted) {
        var origin =
                new Origin(
                        hosted.topicId(),
                        hosted.leadership().epoch(),
                        partition.request().fetchOffset());
        partition.origin(origin);
        if (skips.get(partition.key()) instanceof Skip skip && skip.from().equals(origin)) {
            partition.request().fetchOffset(skip.toOffset());
        } else {
            skips.remove(partition.key());
        }
    }

    void remember(FetchedPartition partition) {
        if (partition.hasSkipped()
                && partition.origin() instanceof Origin origin
                && (skips.size() < PARTITIONS_MAX || skips.containsKey(partition.key()))) {
            skips.put(partition.key(), new Skip(origin, partition.request().fetchOffset()));
        }
    }

    /// Whether the client's next fetch can be expected to continue after the batches that this one
    /// has skipped. False for a connection's first fetch, because some clients reconnect for each
    /// fetch, which loses the remembered offsets.
    boolean willResume(FetchedPartition partition) {
        return fetches > 1 && skips.containsKey(partition.key());
    }
}
