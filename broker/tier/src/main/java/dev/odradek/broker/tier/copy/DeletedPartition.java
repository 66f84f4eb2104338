package dev.odradek.broker.tier.copy;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Deletes the remote segments of a partition whose topic is known to be deleted.
///
/// The last leader begins at once. The other replicas, and the broker that has the partition in
/// custody, take over if no segment disappears for a task interval. Deleting twice is harmless.
@OwnedBy("the tier queue")
final class DeletedPartition implements TierRole {
    private static final Logger log = LoggerFactory.getLogger(DeletedPartition.class);

    private final CopyContext context;
    private final PartitionWork work;
    private boolean isLoaded;
    private boolean isDeleting;
    private boolean hasEnded;

    DeletedPartition(CopyContext context, PartitionWork work, boolean wasLeader) {
        this.context = context;
        this.work = work;
        this.isDeleting = wasLeader;
        work.whenLoaded(
                () -> true,
                segments -> {
                    isLoaded = true;
                    standBy(segments.all().size());
                    work.wake();
                });
    }

    private void standBy(int segmentCount) {
        // If nothing is left, only a late record can add a segment, and no other broker may see it.
        isDeleting |= segmentCount == 0;
        if (isDeleting) {
            return;
        }
        context.queue()
                .schedule(
                        context.settings().intervalMs(),
                        () -> {
                            RemoteSegments now = context.catalog().segments(work.id());
                            int left = now == null ? segmentCount : now.all().size();
                            isDeleting = left >= segmentCount;
                            standBy(left);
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
        if (!isLoaded || !isDeleting || segments == null || work.deletions().hasBacklog()) {
            return;
        }
        List<RemoteSegment> all = segments.all().stream().filter(work::isUnattended).toList();
        if (!all.isEmpty()) {
            log.info(
                    "Deleting {} remote segments of {}, because topic {} was deleted",
                    all.size(),
                    work.id(),
                    work.id().topicId());
            all.forEach(each -> work.deletions().add(each, () -> !hasEnded));
        }
    }

    @Override
    public void end() {
        hasEnded = true;
    }
}
