package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Keeps and reports the remote segments of a partition that is absent from the cluster metadata,
/// although this broker has seen no deletion of its topic. Deletes only the segments whose deletion
/// the operator or another broker has recorded.
@OwnedBy("the tier queue")
final class OrphanedPartition implements TierRole {
    private static final Logger log = LoggerFactory.getLogger(OrphanedPartition.class);

    private final CopyContext context;
    private final PartitionWork work;
    private boolean isLoaded;
    private boolean isReported;
    private boolean hasEnded;

    OrphanedPartition(CopyContext context, PartitionWork work) {
        this.context = context;
        this.work = work;
        work.whenLoaded(
                () -> !hasEnded,
                _ -> {
                    isLoaded = true;
                    work.wake();
                });
    }

    /// Whether no segment is left.
    boolean isDone() {
        RemoteSegments segments = context.catalog().segments(work.id());
        return isLoaded && segments != null && segments.isEmpty();
    }

    @Override
    public void update() {
        RemoteSegments segments = context.catalog().segments(work.id());
        if (!isLoaded || segments == null || work.deletions().hasBacklog()) {
            return;
        }
        segments.unfinished().stream()
                .filter(each ->
                        each.state() == SegmentState.DELETE_STARTED && work.isUnattended(each))
                .forEach(each -> work.deletions().add(each, () -> true));
        List<RemoteSegment> kept =
                segments.all().stream()
                        .filter(each -> each.state() != SegmentState.DELETE_STARTED)
                        .toList();
        context.metrics().setOrphans(work.id(), kept);
        if (!kept.isEmpty() && !isReported) {
            isReported = true;
            log.warn(
                    "Keeping {} orphaned remote segments of {} with topic ID {}: the cluster"
                            + " metadata lacks the partition, but this broker has seen no deletion of its"
                            + " topic. Restore them with odradek-restore.sh, or delete them with"
                            + " odradek-orphans.sh",
                    kept.size(),
                    work.id(),
                    work.id().topicId());
        }
    }

    @Override
    public void end() {
        hasEnded = true;
        context.metrics().setOrphans(work.id(), List.of());
    }
}
