package dev.odradek.broker.restore;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.plugin.ClusterClient.RequestFailedException;
import dev.odradek.broker.plugin.RestoreClient;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.InternalTopics;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Lists orphaned segments, and records the operator's decision to delete them. The brokers carry
/// it out, as they complete any deletion that has started.
final class OrphanCleanup {
    private final OrphansOptions options;
    private final RestoreClient client;
    private final PrintStream out;
    private final Clock clock;

    OrphanCleanup(OrphansOptions options, RestoreClient client, PrintStream out, Clock clock) {
        this.options = options;
        this.client = client;
        this.out = out;
        this.clock = clock;
    }

    /// @return whether every selected partition was examined
    boolean run() {
        int metadataPartitions =
                client.partitions(Set.of(InternalTopics.REMOTE_LOG_METADATA)).size();
        if (metadataPartitions == 0) {
            throw new RequestFailedException(
                    InternalTopics.REMOTE_LOG_METADATA
                            + " does not exist, so the cluster has no tiered storage or a custom metadata manager");
        }
        var recorded = RecordedSegments.read(client, metadataPartitions, options::selects);
        var search = new OrphanSearch(client);
        List<RemoteSegment> all = new ArrayList<>();
        boolean isComplete = true;
        for (RemotePartitionId partition : recorded.partitions()) {
            try {
                OrphanSearch.Orphans found = search.find(partition, recorded.of(partition));
                print(partition, found);
                all.addAll(found.segments());
            } catch (RequestFailedException e) {
                isComplete = false;
                out.printf(
                        "%s, topic ID %s: not examined: %s%n",
                        partition, partition.topicId(), e.getMessage());
            }
        }
        if (all.isEmpty()) {
            out.println("Found no orphaned segments");
        } else if (options.deletes()) {
            client.write(
                    InternalTopics.REMOTE_LOG_METADATA,
                    all.stream().map(this::deleted).map(recorded::recordOf));
            out.printf(
                    "Recorded the deletion of %d segments, which the brokers now carry out%n",
                    all.size());
        } else {
            out.println(
                    "Nothing was deleted. To delete a topic's orphans, add --topic-id=ID --delete");
        }
        return isComplete;
    }

    private RemoteSegment deleted(RemoteSegment segment) {
        return segment.withState(SegmentState.DELETE_STARTED, segment.brokerId(), clock.wallMs());
    }

    private void print(RemotePartitionId partition, OrphanSearch.Orphans orphans) {
        List<RemoteSegment> segments = orphans.segments();
        if (segments.isEmpty()) {
            return;
        }
        out.printf(
                "%s, topic ID %s: %d segments, %d bytes, offsets %d to %d: %s%n",
                partition,
                partition.topicId(),
                segments.size(),
                segments.stream().mapToLong(RemoteSegment::sizeBytes).sum(),
                segments.getFirst().startOffset(),
                segments.stream().mapToLong(RemoteSegment::endOffset).max().orElseThrow(),
                orphans.reason());
        long borrowed =
                segments.stream().filter(each -> Ownership.of(each) == Ownership.BORROWED).count();
        if (borrowed > 0) {
            out.printf(
                    "  %d are borrowed, so a deletion leaves their objects in the bucket%n",
                    borrowed);
        }
        if (options.isVerbose()) {
            segments.forEach(each -> out.println("  " + each));
        }
    }
}
