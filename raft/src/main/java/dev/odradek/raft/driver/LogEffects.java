package dev.odradek.raft.driver;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.time.Clock;
import dev.odradek.raft.core.Effect;
import dev.odradek.raft.core.QuorumMoment;
import dev.odradek.raft.core.RaftEvent;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.MalformedRecordException;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.UnsupportedRecordException;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataFileException;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.QuorumRecord;
import dev.odradek.raft.store.SnapshotDownload;
import dev.odradek.raft.store.VoterHistoryReader;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.RecordBytes;
import dev.odradek.wire.metadata.LeaderChangeMessage;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Applies the core's effects to the metadata log and its snapshots, and reports the results as
/// events for the core's next steps.
@OwnedBy("the quorum's queue")
final class LogEffects implements AutoCloseable {
    private static final Logger log = LoggerFactory.getLogger(LogEffects.class);
    private static final RateLimitedLog corruptDownloads = RateLimitedLog.forFailures(log);

    private final MetadataStore store;
    private final Clock clock;
    private final BatchAccumulator accumulator;
    private final ListenerFeeds feeds;
    private final Consumer<RaftEvent> events;
    private @Nullable SnapshotDownload download;

    LogEffects(
            MetadataStore store,
            Clock clock,
            BatchAccumulator accumulator,
            ListenerFeeds feeds,
            Consumer<RaftEvent> events) {
        this.store = store;
        this.clock = clock;
        this.accumulator = accumulator;
        this.feeds = feeds;
        this.events = events;
    }

    /// Writes the first records of this node's epoch, and starts accepting appends.
    void appendEpochStart(Effect.AppendEpochStart e) throws IOException {
        var records = new ArrayList<QuorumRecord>();
        records.add(
                new QuorumRecord.LeaderChange(
                        new LeaderChangeMessage()
                                .leaderId(e.leaderId())
                                .voters(voters(e.voterIds()))
                                .grantingVoters(voters(e.grantingIds()))));
        VoterSet set = e.voters();
        if (set != null) {
            records.add(new QuorumRecord.KraftVersion(e.kraftVersion()));
            records.add(new QuorumRecord.Voters(set));
        }
        long baseOffset = store.end().offset();
        ByteBuf bytes = Unpooled.buffer();
        BatchCodec.writeControl(bytes, baseOffset, e.epoch(), clock.wallMs(), records);
        store.log().append(bytes);
        controlRecordsRead(baseOffset, records);
        accumulator.begin(e.epoch(), store.end().offset());
        events.accept(new RaftEvent.Appended(store.end().offset()));
        QuorumMoment.EPOCH_START_APPENDED.reach();
        flush();
    }

    private static List<LeaderChangeMessage.Voter> voters(Set<Integer> ids) {
        var list = new ArrayList<LeaderChangeMessage.Voter>();
        for (int id : ids) {
            list.add(new LeaderChangeMessage.Voter().voterId(id));
        }
        return list;
    }

    /// Appends control records after all accumulated records, which are written first.
    void appendControl(List<QuorumRecord> records) throws IOException {
        boolean taken = accumulator.appendControl(records, clock.wallMs());
        Invariant.check(taken, "voter change on a replica that is not the leader");
        writeAccumulated();
        flush();
    }

    /// @return whether any batches were written
    boolean writeAccumulated() throws IOException {
        List<BatchAccumulator.CompletedBatch> batches = accumulator.drain();
        for (BatchAccumulator.CompletedBatch batch : batches) {
            store.log().append(batch.bytes());
            feeds.cache(batch.batch());
            controlRecordsRead(batch.batch().baseOffset(), batch.batch().quorumRecords());
        }
        if (batches.isEmpty()) {
            return false;
        }
        events.accept(new RaftEvent.Appended(store.end().offset()));
        return true;
    }

    void flush() throws IOException {
        store.log().flush();
        flushed();
    }

    void flushed() {
        events.accept(new RaftEvent.Flushed(store.end().offset()));
    }

    private void controlRecordsRead(long baseOffset, List<QuorumRecord> records) {
        long offset = baseOffset;
        for (QuorumRecord record : records) {
            switch (record) {
                case QuorumRecord.KraftVersion r ->
                        events.accept(new RaftEvent.KraftVersionRead(offset, r.version()));
                case QuorumRecord.Voters r ->
                        events.accept(new RaftEvent.VotersRead(offset, r.voters()));
                case QuorumRecord.LeaderChange _,
                        QuorumRecord.SnapshotHeader _,
                        QuorumRecord.SnapshotFooter _,
                        QuorumRecord.Unknown _ -> {}
            }
            offset++;
        }
    }

    /// Appends the complete, valid batches that continue at the log end offset. The remaining
    /// records are dropped, and the next fetch requests them again.
    ///
    /// A batch's epoch is checked separately, because the CRC does not cover it, and because a
    /// Kafka leader may replace its records while it is sending them (KAFKA-18723).
    void appendFetched(RecordBytes records, int leaderEpoch) throws IOException {
        if (!(records instanceof BufferedRecords buffered)) {
            Invariant.check(false, "fetched records are not in memory: %s", records);
            return;
        }
        ByteBuf bytes = buffered.buffer();
        var scanner = new BatchScanner().over(bytes);
        while (scanner.next()) {
            RecordBatchView batch = scanner.batch();
            if (batch.baseOffset() != store.end().offset() || !batch.isCrcValid()) {
                log.warn(
                        "Skipped the batch at offset {} fetched from the quorum leader: the log"
                                + " end offset is {} and the batch CRC is {}. Fetching it again",
                        batch.baseOffset(),
                        store.end().offset(),
                        batch.isCrcValid() ? "valid" : "invalid");
                return;
            }
            int epoch = batch.partitionLeaderEpoch();
            if (epoch > leaderEpoch || epoch < store.end().epoch()) {
                log.warn(
                        "Skipped the batch at offset {} fetched from the quorum leader: its epoch {}"
                                + " is not between {} and {}. Fetching it again",
                        batch.baseOffset(),
                        epoch,
                        store.end().epoch(),
                        leaderEpoch);
                return;
            }
            List<QuorumRecord> control;
            try {
                control = BatchCodec.readControl(bytes, batch.at());
            } catch (MalformedRecordException e) {
                log.warn(
                        "Skipped a malformed batch fetched from the quorum leader, fetching it"
                                + " again: {}",
                        e.getMessage());
                return;
            }
            store.log().append(batch.slice());
            controlRecordsRead(batch.baseOffset(), control);
        }
    }

    void beginDownload(OffsetAndEpoch id) throws IOException {
        close();
        if (!store.hasSnapshot(id)) {
            download = new SnapshotDownload(store.disk(), store.directory(), id);
        }
    }

    void storeDownload(OffsetAndEpoch id, long position, RecordBytes bytes) throws IOException {
        SnapshotDownload current = download;
        if (current != null
                && current.id().equals(id)
                && bytes instanceof BufferedRecords buffered) {
            current.write(position, buffered.buffer());
        }
    }

    void finishDownload(OffsetAndEpoch id, VoterHistory history) throws IOException {
        SnapshotDownload current = download;
        if (current != null && current.id().equals(id)) {
            download = null;
            try (current) {
                current.finish();
            } catch (MetadataFileException e) {
                if (e.getCause() instanceof UnsupportedRecordException) {
                    throw e;
                }
                corruptDownloads.warn(
                        id,
                        () ->
                                "Snapshot %s of the quorum leader is corrupt, fetching it again. If this recurs, restart the leader"
                                        .formatted(id));
                return;
            }
            QuorumMoment.SNAPSHOT_DOWNLOADED.reach();
            store.replaceLogWith(id);
            history.clear();
            new VoterHistoryReader(store, history).readSnapshot();
            events.accept(new RaftEvent.SnapshotInstalled(id));
            QuorumMoment.SNAPSHOT_INSTALLED.reach();
        }
    }

    @Override
    public void close() throws IOException {
        SnapshotDownload current = download;
        download = null;
        if (current != null) {
            current.close();
        }
    }
}
