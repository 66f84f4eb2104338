package dev.odradek.broker.share;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.broker.share.Acknowledgements.Result;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/// Counts a share group request once for each of its topics, as Kafka does. Partitions without a
/// local replica, and those that the member is not authorized to read, are not counted.
final class ShareTraffic {
    private final PartitionLookup lookup;
    private final TopicAccess access;

    /// @param access the authorization results of the request
    ShareTraffic(PartitionLookup lookup, TopicAccess access) {
        this.lookup = lookup;
        this.access = access;
    }

    void fetched(List<SharePartitionRead> reads) {
        var all = new HashSet<Uuid>();
        var failed = new HashSet<Uuid>();
        for (SharePartitionRead each : reads) {
            count(Traffic.SHARE_FETCHES, each.shared(), all);
            if (each.hasFailed()) {
                count(Traffic.FAILED_SHARE_FETCHES, each.shared(), failed);
            }
        }
    }

    void acknowledged(List<Result> results) {
        var all = new HashSet<Uuid>();
        var failed = new HashSet<Uuid>();
        for (Result each : results) {
            count(Traffic.SHARE_ACKNOWLEDGEMENTS, each.partition(), all);
            if (each.error() != ErrorCode.NONE) {
                count(Traffic.FAILED_SHARE_ACKNOWLEDGEMENTS, each.partition(), failed);
            }
        }
    }

    private void count(Traffic kind, PartitionId named, Set<Uuid> counted) {
        if (!counted.contains(named.topicId())
                && access.errorFor(named) == ErrorCode.NONE
                && lookup.find(named.topicId(), "", named.partition(), true)
                        instanceof PartitionLookup.Found(Partition partition)) {
            counted.add(named.topicId());
            partition.meters().markNow(kind, 1);
        }
    }
}
