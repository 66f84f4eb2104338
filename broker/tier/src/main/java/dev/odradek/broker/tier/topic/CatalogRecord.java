package dev.odradek.broker.tier.topic;

import dev.odradek.log.remote.CustomMetadata;
import dev.odradek.log.remote.RemotePartitionId;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.wire.codec.Uuid;
import org.jspecify.annotations.Nullable;

/// A record of `__remote_log_metadata`. [CatalogRecords] has the encoding.
public sealed interface CatalogRecord {
    RemotePartitionId partition();

    /// Returns the segments of the partition after this record. As in Kafka, a record that
    /// describes an impossible transition has no effect.
    RemoteSegments applyTo(RemoteSegments segments);

    /// A copy has started.
    record SegmentAdded(RemoteSegment segment) implements CatalogRecord {
        @Override
        public RemotePartitionId partition() {
            return segment.partition();
        }

        @Override
        public RemoteSegments applyTo(RemoteSegments segments) {
            RemoteSegment known = segments.get(segment.id());
            boolean isValid =
                    segment.state() == SegmentState.COPY_STARTED
                            && (known == null || known.state() == SegmentState.COPY_STARTED);
            return isValid ? segments.with(segment) : segments;
        }
    }

    /// A segment has entered a later state.
    record SegmentUpdated(
            RemotePartitionId partition,
            Uuid id,
            SegmentState state,
            @Nullable CustomMetadata customMetadata,
            int brokerId,
            long eventTimestampMs)
            implements CatalogRecord {
        @Override
        public RemoteSegments applyTo(RemoteSegments segments) {
            RemoteSegment known = segments.get(id);
            if (known == null
                    || state == SegmentState.COPY_STARTED
                    || !known.state().mayBecome(state)) {
                return segments;
            }
            return segments.with(
                    known.withState(state, brokerId, eventTimestampMs)
                            .withCustomMetadata(customMetadata));
        }
    }

    /// All segments of a partition have been deleted. Brokers do not write this record, but
    /// external cleanup tools do.
    record PartitionDeleted(RemotePartitionId partition) implements CatalogRecord {
        @Override
        public RemoteSegments applyTo(RemoteSegments segments) {
            return RemoteSegments.EMPTY;
        }
    }
}
