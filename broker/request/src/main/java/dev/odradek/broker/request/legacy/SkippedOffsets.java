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

    /// The client's offset in a log. Committed records do not change within a leader epoch.
    record Origin(Uuid topicId, int leaderEpoch, long offset) {}

    private record Skip(Origin from, long toOffset) {}

    private final Map<FetchKey, Skip> skips = new HashMap<>();
    private long fetches;

    /// Called once for each fetch.
    static SkippedOffsets onFetch(ConnectionState connection) {
        SkippedOffsets offsets = connection.attach(SkippedOffsets.class, SkippedOffsets::new);
        offsets.fetches++;
        return offsets;
    }

    /// Advances a partition's first read to where the previous fetch from the same origin stopped.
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

    /// Whether the next fetch can be expected to continue. Some clients reconnect for each fetch.
    boolean willResume(FetchedPartition partition) {
        return fetches > 1 && skips.containsKey(partition.key());
    }
}
