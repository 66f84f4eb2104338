package dev.odradek.log.node;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.odradek.log.checkpoint.OffsetCheckpoint;
import dev.odradek.wire.TopicPartition;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/// Makes single entries of one checkpoint durable.
///
/// Kafka reads only the checkpoint itself, so that is rewritten as long as this is cheap. Once the
/// rewrites of a period have visited [#ENTRIES_PER_PERIOD], raised offsets go to the
/// `CheckpointJournal` until the period ends. A lowered offset always causes a rewrite, because
/// Kafka must not see the higher one.
///
/// Thread-safe, through the directory's monitor.
final class CheckpointUpdater {
    static final int ENTRIES_PER_PERIOD = 1_000;

    /// The offsets that the checkpoint should have.
    interface Entries {
        /// Returns null if the partition should not be listed.
        @Nullable Long of(TopicPartition partition);

        Map<TopicPartition, Long> all();

        /// Returns the number of items that [#all] visits.
        int cost();
    }

    private final LogDirectory directory;
    private final OffsetCheckpoint kind;
    private final Entries entries;

    // Lets one flush serve all callers that wait for the monitor.
    private final Queue<TopicPartition> waiting = new ConcurrentLinkedQueue<>();

    @GuardedBy("directory")
    private long visited;

    @GuardedBy("directory")
    private boolean isRewriteDue;

    CheckpointUpdater(LogDirectory directory, OffsetCheckpoint kind, Entries entries) {
        this.directory = directory;
        this.kind = kind;
        this.entries = entries;
    }

    /// Makes the partition's current entry durable. Costs nothing if it already is.
    void update(TopicPartition partition) throws IOException {
        waiting.add(partition);
        synchronized (directory) {
            if (!directory.isInDoubt(kind, partition)
                    && Objects.equals(entries.of(partition), directory.entry(kind, partition))) {
                waiting.remove(partition);
                return;
            }
            var raised = new HashMap<TopicPartition, Long>();
            for (var each = partition; each != null; each = waiting.poll()) {
                Long durable = directory.entry(kind, each);
                if (entries.of(each) instanceof Long offset
                        && (durable == null || offset > durable)) {
                    raised.put(each, offset);
                }
            }
            if (visited < ENTRIES_PER_PERIOD
                    || !raised.containsKey(partition)
                    || !directory.append(kind, raised)) {
                rewrite();
            }
        }
    }

    /// Rewrites the checkpoint at the latest when the period ends.
    void rewriteSoon() throws IOException {
        synchronized (directory) {
            isRewriteDue = true;
            if (visited < ENTRIES_PER_PERIOD) {
                rewrite();
            }
        }
    }

    /// Brings the checkpoint itself up to date, and begins the next period.
    void endPeriod() throws IOException {
        synchronized (directory) {
            visited = 0;
            if (isRewriteDue || directory.hasJournal(kind)) {
                rewrite();
            }
        }
    }

    @GuardedBy("directory")
    private void rewrite() throws IOException {
        visited += entries.cost();
        directory.write(kind, entries.all());
        isRewriteDue = false;
    }
}
