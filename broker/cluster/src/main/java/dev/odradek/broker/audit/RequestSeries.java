package dev.odradek.broker.audit;

import dev.odradek.base.cache.BoundedCache;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.ConnectionState;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/// Recognizes applications that commit offsets or delete records continuously. Nothing in such a
/// request tells a consumer without a group membership, or Kafka Streams, from an operator's tool.
/// Only the repetition does.
///
/// A series consists of the requests of one connection for the same topic and group, without a long
/// pause. A tool opens a new connection, so it never continues the series of an application. When
/// the table is full, more is logged and nothing is hidden.
///
/// Thread-safe.
final class RequestSeries {
    static final int LOGGED_FIRST = 10;
    static final long PAUSE_MS = TimeUnit.MINUTES.toMillis(5);
    static final long REMINDER_MS = TimeUnit.HOURS.toMillis(1);

    /// The result of [#admit] for a request that is not logged.
    static final long OMITTED = 0;

    private static final int HEAP_SHARE = 128;
    private static final int ENTRY_BYTES = 400;

    /// Bounds a [BitSet], even for a partition that does not exist.
    private static final int PARTITION_MASK = 0xFFFF;

    private record Id(String connection, ChangeSet.Routine kind, String topic) {
        long weight() {
            String group = Objects.requireNonNullElse(kind.group(), "");
            return ENTRY_BYTES + 2L * (group.length() + topic.length());
        }
    }

    private static final class Series {
        private final BitSet partitions = new BitSet();
        private long requests;
        private long lastMs;
        private long loggedMs;

        synchronized long admit(List<ChangeSet.Change> changes, long nowMs) {
            if (nowMs - lastMs >= PAUSE_MS) {
                requests = 0;
            }
            lastMs = nowMs;
            int known = partitions.cardinality();
            changes.forEach(change -> partitions.set((int) change.key().number() & PARTITION_MASK));
            requests++;
            if (requests > LOGGED_FIRST
                    && partitions.cardinality() == known
                    && nowMs - loggedMs < REMINDER_MS) {
                return OMITTED;
            }
            loggedMs = nowMs;
            return requests;
        }
    }

    private final Clock clock;
    private volatile @Nullable BoundedCache<Id, Series> table;

    RequestSeries(Clock clock) {
        this.clock = clock;
    }

    /// Counts a request, which is logged if it is among the first of a series, names a partition
    /// that is new to it, or is its first for an hour.
    ///
    /// @return [#OMITTED], or the request's number in the shortest series for which it is logged
    long admit(ConnectionState connection, ChangeSet.Routine kind, List<ChangeSet.Change> changes) {
        var byTopic = new HashMap<String, List<ChangeSet.Change>>();
        for (ChangeSet.Change change : changes) {
            byTopic.computeIfAbsent(change.key().name(), _ -> new ArrayList<>()).add(change);
        }
        long nowMs = clock.monotonicMs();
        return byTopic.entrySet().stream()
                .mapToLong(topic ->
                        series(new Id(connection.id(), kind, topic.getKey()))
                                .admit(topic.getValue(), nowMs))
                .filter(number -> number != OMITTED)
                .min()
                .orElse(OMITTED);
    }

    private Series series(Id id) {
        BoundedCache<Id, Series> known = table;
        if (known == null) {
            known = createTable();
        }
        Series series = known.get(id);
        if (series == null) {
            series = new Series();
            known.put(id, series, id.weight());
        }
        return series;
    }

    private synchronized BoundedCache<Id, Series> createTable() {
        if (table == null) {
            table = new BoundedCache<>(Runtime.getRuntime().maxMemory() / HEAP_SHARE);
        }
        return table;
    }
}
