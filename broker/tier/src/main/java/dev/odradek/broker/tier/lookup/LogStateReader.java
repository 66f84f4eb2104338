package dev.odradek.broker.tier.lookup;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.broker.partition.RemoteLookups.LogState;
import dev.odradek.broker.tier.lookup.RemoteBatches.Source;
import dev.odradek.broker.tier.store.SegmentStore;
import dev.odradek.broker.tier.store.StoreException;
import dev.odradek.broker.tier.store.StoreException.Kind;
import dev.odradek.log.checkpoint.CorruptCheckpointException;
import dev.odradek.log.checkpoint.EpochCheckpoint;
import dev.odradek.log.epoch.LeaderEpochs;
import dev.odradek.log.producer.CompletedTransaction;
import dev.odradek.log.producer.ProducerSettings;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.remote.CountedSegment;
import dev.odradek.log.remote.IndexType;
import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import org.slf4j.LoggerFactory;

/// Downloads the leader epochs and the producer state of a log at an offset in remote storage.
///
/// Blocks on the store.
public final class LogStateReader {
    private static final RateLimitedLog warnings =
            RateLimitedLog.forFailures(LoggerFactory.getLogger(LogStateReader.class));

    /// The follower's log expires producers when it loads the state.
    private static final ProducerSettings NEVER_EXPIRE =
            new ProducerSettings(Long.MAX_VALUE, false);

    private final Source source;
    private final Disk disk;

    LogStateReader(Source source, Disk disk) {
        this.disk = disk;
        this.source = source;
    }

    /// Returns the state that is stored with the segment.
    public static LogState atEnd(SegmentStore store, RemoteSegment segment) throws StoreException {
        LeaderEpochs epochs = epochs(store, segment);
        return new LogState(segment.endOffset() + 1, epochs, snapshot(store, segment));
    }

    /// Returns the state at an offset within the segment. The producer state is rebuilt from the
    /// closest earlier snapshot and the batches after it.
    LogState within(RemoteSegment segment, long nextOffset, RemoteSegments all)
            throws StoreException {
        LeaderEpochs epochs = epochs(source.store(), segment).truncateFromEnd(nextOffset);
        long snapshotEnd = all.lastOffsetBefore(nextOffset, epochs);
        CountedSegment earlier = snapshotEnd < 0 ? null : all.containing(snapshotEnd, epochs);
        // The state stays in memory; the directory only names the partition in log messages.
        var producers =
                new ProducerStates(disk, Path.of(segment.partition().toString()), NEVER_EXPIRE);
        if (earlier != null) {
            resume(producers, earlier.segment());
        }
        long offset = snapshotEnd + 1;
        for (CountedSegment each : all.from(offset, epochs)) {
            long lastOffset = Math.min(each.lastOffset(), nextOffset - 1);
            var batches = new RemoteBatches(source, each.segment(), offset, lastOffset);
            for (RecordBatchView batch = batches.next(); batch != null; batch = batches.next()) {
                CompletedTransaction completed = producers.replay(batch);
                if (completed != null) {
                    producers.complete(completed);
                    producers.highWatermark(batch.nextOffset());
                }
            }
            offset = lastOffset + 1;
            if (offset >= nextOffset) {
                break;
            }
        }
        return new LogState(nextOffset, epochs, ProducerSnapshot.encode(producers.entries()));
    }

    private void resume(ProducerStates producers, RemoteSegment earlier) throws StoreException {
        try {
            producers.resume(snapshot(source.store(), earlier), earlier.endOffset() + 1, 0);
        } catch (IOException e) {
            // Only a state that is resumed from a file accesses the disk.
            throw new UncheckedIOException(e);
        }
    }

    private static LeaderEpochs epochs(SegmentStore store, RemoteSegment segment)
            throws StoreException {
        byte[] content = store.index(segment, IndexType.LEADER_EPOCH);
        LeaderEpochs epochs;
        try {
            epochs = LeaderEpochs.of(EpochCheckpoint.decode(content));
        } catch (CorruptCheckpointException e) {
            throw damaged("leader epoch checkpoint", segment);
        }
        // The file has no checksum, so it is compared with the segment's metadata.
        epochs = epochs.truncateFromEnd(segment.endOffset() + 1);
        CountedSegment counted = CountedSegment.of(segment, epochs);
        if (counted == null || !counted.isComplete()) {
            throw damaged("leader epoch checkpoint", segment);
        }
        return epochs;
    }

    private static byte[] snapshot(SegmentStore store, RemoteSegment segment)
            throws StoreException {
        byte[] content;
        try {
            content = store.index(segment, IndexType.PRODUCER_SNAPSHOT);
        } catch (StoreException e) {
            if (e.kind() != Kind.NOT_FOUND) {
                throw e;
            }
            content = new byte[0];
        }
        if (content.length == 0) {
            // Retrying would keep the replica out of the ISR for as long as this segment is needed.
            warnings.warn(
                    segment.partition(),
                    () ->
                            ("Remote %s has no producer snapshot. This replica will not know the"
                                            + " producers and open transactions of earlier offsets")
                                    .formatted(segment));
            return ProducerSnapshot.encode(List.of());
        }
        if (!ProducerSnapshot.isValid(content)) {
            throw damaged("producer snapshot", segment);
        }
        return content;
    }

    private static StoreException damaged(String index, RemoteSegment segment) {
        return new StoreException(
                Kind.DAMAGED, "The %s of remote %s is invalid".formatted(index, segment));
    }
}
