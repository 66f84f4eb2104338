package dev.odradek.controller.spi;

import dev.odradek.metadata.ClusterImage;
import dev.odradek.raft.driver.MetadataAppender;
import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.raft.driver.NodeContacts;
import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.raft.record.VersionedRecord;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;

/// The operations of the metadata quorum that the controller needs. Thread-safe.
public interface Quorum extends MetadataAppender {
    /// The offset that the next appended record gets.
    long nextAppendOffset();

    /// The finalized `kraft.version`.
    short kraftVersion();

    /// Finalizes a higher `kraft.version`, which the quorum stores in its own control records.
    ///
    /// @param epoch the epoch in which the caller was notified that this node is the leader
    /// @param validateOnly whether to only verify that the upgrade is possible
    /// @param done called once, on any thread; with [ApiError#NONE] when the upgrade is committed
    ///   and visible in [#kraftVersion()]
    void upgradeKraftVersion(
            int epoch, short version, boolean validateOnly, Consumer<ApiError> done);

    /// See [MetadataQuorum#queryHighestLevels].
    void queryHighestLevels(String feature, Consumer<Map<Integer, Short>> onDone);

    /// The node IDs of the voters.
    Set<Integer> voterIds();

    /// The times of this node's contacts with other nodes.
    NodeContacts contacts();

    /// See [MetadataQuorum#takeSnapshotRequest].
    default boolean takeSnapshotRequest() {
        return false;
    }

    /// Writes a snapshot, as [MetadataQuorum#writeSnapshot] does.
    void writeSnapshot(
            OffsetAndEpoch id,
            long lastContainedLogTimestampMs,
            Iterable<List<VersionedRecord>> batches,
            Consumer<Boolean> onDone);

    /// Writes a snapshot of a committed image.
    default void writeSnapshot(ClusterImage image, Consumer<Boolean> onDone) {
        var last = image.provenance();
        writeSnapshot(
                new OffsetAndEpoch(last.offset() + 1, last.epoch()),
                last.timestampMs(),
                image.snapshotBatches(),
                onDone);
    }

    /// Adapts the quorum that this node belongs to.
    static Quorum of(MetadataQuorum quorum) {
        return new Quorum() {
            @Override
            public long nextAppendOffset() {
                return quorum.nextAppendOffset();
            }

            @Override
            public short kraftVersion() {
                return quorum.kraftVersion();
            }

            @Override
            public void upgradeKraftVersion(
                    int epoch, short version, boolean validateOnly, Consumer<ApiError> done) {
                quorum.requests()
                        .upgradeKraftVersion(
                                epoch,
                                version,
                                validateOnly,
                                upgrade ->
                                        done.accept(
                                                new ApiError(upgrade.error(), upgrade.message())));
            }

            @Override
            public void queryHighestLevels(String feature, Consumer<Map<Integer, Short>> onDone) {
                quorum.queryHighestLevels(feature, onDone);
            }

            @Override
            public NodeContacts contacts() {
                return quorum.contacts();
            }

            @Override
            public Set<Integer> voterIds() {
                return Set.copyOf(quorum.voters().ids());
            }

            @Override
            public boolean takeSnapshotRequest() {
                return quorum.takeSnapshotRequest();
            }

            @Override
            public void writeSnapshot(
                    OffsetAndEpoch id,
                    long lastContainedLogTimestampMs,
                    Iterable<List<VersionedRecord>> batches,
                    Consumer<Boolean> onDone) {
                quorum.writeSnapshot(id, lastContainedLogTimestampMs, batches, onDone);
            }

            @Override
            public long append(int epoch, List<VersionedRecord> records) {
                return quorum.append(epoch, records);
            }

            @Override
            public void resign(int epoch) {
                quorum.resign(epoch);
            }
        };
    }
}
