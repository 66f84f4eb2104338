package dev.odradek.broker.recover;

import dev.odradek.broker.metadata.StoredImage;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageLoader;
import dev.odradek.raft.core.ElectionState;
import dev.odradek.raft.core.VoterHistory;
import dev.odradek.raft.core.VoterSet;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.store.BatchCodec;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.raft.store.VoterHistoryReader;
import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.util.Objects;

/// The metadata that the surviving controller has stored, including uncommitted records.
///
/// @param epoch the highest quorum epoch that it has seen
/// @param lastRecordMs the time of its last record
/// @param isDynamic whether the voters are stored in the log
/// @param isDamaged whether the log has lost records from its end
/// @param hasOpenTransaction whether the log ends within a metadata transaction
record Survivor(
        ClusterImage image,
        OffsetAndEpoch end,
        int epoch,
        long lastRecordMs,
        VoterSet voters,
        boolean isDynamic,
        boolean isDamaged,
        boolean hasOpenTransaction) {

    static Survivor read(MetadataStore store, VoterSet staticVoters) throws IOException {
        ImageLoader loader = StoredImage.replay(store);
        if (loader.image().topics().byName().isEmpty() && loader.image().brokers().isEmpty()) {
            throw new RefusalException(
                    "%s has no brokers and no topics. Run this on a controller that has kept its metadata",
                    store.directory());
        }
        var history = new VoterHistory(staticVoters);
        new VoterHistoryReader(store, history).readAll();
        ElectionState election = store.quorumState().read();
        return new Survivor(
                loader.image(),
                store.end(),
                Math.max(store.end().epoch(), election == null ? 0 : election.epoch()),
                lastRecordMs(store),
                history.last(),
                history.lastKraftVersion() > 0,
                store.isIncomplete(),
                loader.transactionStartOffset() >= 0);
    }

    private static long lastRecordMs(MetadataStore store) throws IOException {
        long endOffset = store.end().offset();
        if (endOffset > store.startOffset()) {
            ByteBuf batch = store.log().read(endOffset - 1, 1);
            return BatchCodec.read(batch, batch.readerIndex()).appendTimestampMs();
        }
        try (var snapshot =
                store.snapshotFiles().open(Objects.requireNonNull(store.latestSnapshot()))) {
            return snapshot.lastContainedLogTimestampMs();
        }
    }
}
