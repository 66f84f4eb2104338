package dev.odradek.raft.driver;

import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataBatch;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.StoredRecords;
import dev.odradek.wire.record.BatchScanner;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;

/// Delivers committed batches to the [QuorumListener]s, up to the high watermark. Batches that this
/// node appended come from memory, all others from the log. Not thread-safe: used only on the
/// quorum's task queue.
final class ListenerFeeds {
    private static final int READ_BYTES = 1024 * 1024;

    private final MetadataStore store;
    private final List<ListenerFeed> feeds = new ArrayList<>();
    // The batches that this node appended and that are not committed yet, in order.
    private final ArrayDeque<MetadataBatch> uncommitted = new ArrayDeque<>();

    ListenerFeeds(MetadataStore store) {
        this.store = store;
    }

    void add(QuorumListener listener) {
        feeds.add(new ListenerFeed(listener));
    }

    /// Keeps a batch that was just appended, so that it need not be read again.
    void cache(MetadataBatch batch) {
        uncommitted.add(batch);
    }

    /// Drops the cached batches, because uncommitted records may be truncated. Any of them that are
    /// committed later are read from the log instead.
    void clearCache() {
        uncommitted.clear();
    }

    /// @param highWatermark -1 if unknown
    /// @param epochStartOffset the start offset of this node's epoch, or -1 if it is not the leader
    void advance(long highWatermark, LeaderAndEpoch leader, long epochStartOffset)
            throws IOException {
        for (ListenerFeed feed : feeds) {
            if (highWatermark >= 0) {
                advance(feed, highWatermark);
            }
            feed.leader(leader, epochStartOffset);
        }
        while (!uncommitted.isEmpty() && uncommitted.peek().lastOffset() < highWatermark) {
            uncommitted.remove();
        }
    }

    private void advance(ListenerFeed feed, long highWatermark) throws IOException {
        if (feed.nextOffset() >= highWatermark) {
            return;
        }
        if (feed.isNew() || feed.nextOffset() < store.startOffset()) {
            startFromSnapshot(feed);
        }
        for (MetadataBatch batch : uncommitted) {
            if (batch.lastOffset() >= highWatermark) {
                break;
            }
            if (batch.baseOffset() > feed.nextOffset()) {
                readUpTo(feed, batch.baseOffset());
            }
            if (batch.baseOffset() == feed.nextOffset()) {
                feed.committed(batch);
            }
        }
        readUpTo(feed, highWatermark);
    }

    private void startFromSnapshot(ListenerFeed feed) throws IOException {
        OffsetAndEpoch latest = store.latestSnapshot();
        if (latest == null) {
            feed.startAt(store.startOffset());
            return;
        }
        try (var reader = store.snapshotFiles().open(latest)) {
            feed.snapshot(latest, reader, StoredRecords.isState(store, latest));
        }
    }

    private void readUpTo(ListenerFeed feed, long endOffset) throws IOException {
        var scanner = new BatchScanner();
        while (feed.nextOffset() < endOffset) {
            ByteBuf bytes = store.log().read(feed.nextOffset(), READ_BYTES);
            long before = feed.nextOffset();
            scanner.over(bytes);
            while (scanner.next()) {
                if (scanner.batch().lastOffset() >= endOffset) {
                    break;
                }
                if (scanner.batch().baseOffset() >= feed.nextOffset()) {
                    feed.committed(decode(bytes, scanner.batch().at()));
                }
            }
            if (feed.nextOffset() == before) {
                throw store.corruptLog(before, "no complete committed batch at this offset", null);
            }
        }
    }

    private MetadataBatch decode(ByteBuf bytes, int at) {
        try {
            return BatchCodec.read(bytes, at);
        } catch (MalformedRecordException e) {
            throw store.corruptLog(bytes.getLong(at), e.getMessage(), e);
        }
    }
}
