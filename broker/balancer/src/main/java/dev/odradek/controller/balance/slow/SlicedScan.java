package dev.odradek.controller.balance.slow;

import dev.odradek.controller.decision.ClusterView;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.metadata.TopicImage;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// One pass over the partitions of some topics, in slices that keep the controller responsive. Each
/// slice reads the newest image.
public final class SlicedScan {
    static final int VISITS_MAX = 10_000;
    public static final int RECORDS_MAX = 1_000;

    @FunctionalInterface
    interface Visitor {
        Optional<VersionedRecord> change(
                ClusterView view, TopicImage topic, int index, PartitionRegistration partition);
    }

    private final Iterator<Uuid> topics;
    private final Visitor visitor;
    private @Nullable Uuid topicId;
    private int nextIndex;

    /// @param topics must be immutable
    SlicedScan(Set<Uuid> topics, Visitor visitor) {
        this.topics = topics.iterator();
        this.visitor = visitor;
    }

    boolean isDone() {
        return topicId == null && !topics.hasNext();
    }

    /// Visits the next slice, and returns its records.
    List<VersionedRecord> advance(ClusterView view) {
        var records = new ArrayList<VersionedRecord>();
        TopicImage topic = topicId == null ? null : view.image().topics().topic(topicId);
        for (int visits = 0; visits < VISITS_MAX && records.size() < RECORDS_MAX; visits++) {
            PartitionRegistration partition = topic == null ? null : topic.partition(nextIndex);
            if (topic != null && partition != null) {
                visitor.change(view, topic, nextIndex++, partition).ifPresent(records::add);
            } else if (topics.hasNext()) {
                topicId = topics.next();
                topic = view.image().topics().topic(topicId);
                nextIndex = 0;
            } else {
                topicId = null;
                break;
            }
        }
        return records;
    }
}
