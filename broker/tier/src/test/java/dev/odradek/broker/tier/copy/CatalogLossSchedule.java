package dev.odradek.broker.tier.copy;

import dev.odradek.log.remote.RemoteSegment;
import dev.odradek.log.remote.RemoteSegments;
import dev.odradek.log.remote.SegmentState;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

/// Runs copies, failed copies, local retention, deletions and elections in random order, while the
/// catalog loses records and is repaired.
final class CatalogLossSchedule {
    /// Each record that no client has deleted is in the local log or in the store, whatever the
    /// catalog lists.
    static final NamedInvariant ONLY_COPY_KEPT = NamedInvariant.of("OnlyCopyKept");

    /// The log starts no later than clients have requested, even without its leader epochs.
    static final NamedInvariant START_KEPT = NamedInvariant.of("LogStartKept");

    /// Once the catalog is repaired, the store has the log start offset if it has earlier records.
    static final NamedInvariant DELETION_STORED = NamedInvariant.of("DeletionStored");

    private static final int STEPS = 60;

    private final SplittableRandom random;
    private final SplittableRandom epochLosses;
    private final CopyFixture broker = CopyFixture.leader();
    private final Map<Uuid, RemoteSegment> everListed = new HashMap<>();
    private final List<RemoteSegment> lost = new ArrayList<>();
    private long deletedUntil;

    CatalogLossSchedule(long seed) {
        random = new SplittableRandom(seed);
        epochLosses = new SplittableRandom(~seed);
    }

    void run() {
        for (int i = 0; i < STEPS; i++) {
            step();
            broker.tasks.runDue();
            check();
        }
        broker.openCatalog();
        repair();
        broker.tasks.runForMs(3 * CopyFixture.SETTLE_MS);
        check();
        checkDeletionStored();
    }

    private void checkDeletionStored() {
        boolean hasDeletedRecords =
                broker.segments().stream()
                        .anyMatch(each ->
                                each.state() == SegmentState.COPY_FINISHED
                                        && each.startOffset() < deletedUntil);
        ViolationException.check(
                !hasDeletedRecords || broker.store.logStarts().contains(deletedUntil),
                DELETION_STORED,
                "the store has %s, but not the log start offset %d",
                broker.segments(),
                deletedUntil);
    }

    private void step() {
        switch (random.nextInt(16)) {
            case 0, 1, 2 -> broker.addSegments(1);
            case 3, 4 -> broker.deleteLocalCopies();
            case 5 -> broker.elect(1);
            case 6 ->
                    broker.failRecords(
                            SegmentState.values()[random.nextInt(SegmentState.values().length)]);
            case 7, 8 -> broker.openCatalog();
            case 9 -> loseRecords();
            case 10 -> repair();
            case 11 -> deleteRecords();
            default -> broker.tasks.runForMs(random.nextLong(CopyFixture.SETTLE_MS));
        }
    }

    /// Loses both records of some finished copies, or only the second. The log may lose their
    /// epochs too.
    private void loseRecords() {
        RemoteSegments left = RemoteSegments.EMPTY;
        for (RemoteSegment segment : broker.segments()) {
            if (segment.state() != SegmentState.COPY_FINISHED || random.nextInt(3) != 0) {
                left = left.with(segment);
                continue;
            }
            lost.add(segment);
            if (random.nextBoolean()) {
                left =
                        left.with(
                                segment.withState(
                                        SegmentState.COPY_STARTED,
                                        segment.brokerId(),
                                        segment.eventTimestampMs()));
            }
        }
        broker.catalog.replace(CopyFixture.ID, left);
        if (epochLosses.nextBoolean()) {
            broker.loseRemoteEpochs();
        }
    }

    private void repair() {
        lost.stream().filter(this::isStored).forEach(broker.catalog::add);
        lost.clear();
    }

    private void deleteRecords() {
        deletedUntil = Math.min(deletedUntil + random.nextInt(15), broker.log().highWatermark());
        var _ = broker.partition(0).deleteRecordsBefore(deletedUntil, _ -> {});
    }

    private boolean isStored(RemoteSegment segment) {
        return broker.store.ids().contains(segment.id());
    }

    private void check() {
        ViolationException.check(
                broker.log().logStartOffset() <= deletedUntil,
                START_KEPT,
                "%s starts after offset %d",
                broker.log(),
                deletedUntil);
        broker.segments().forEach(segment -> everListed.put(segment.id(), segment));

        var stored = new BitSet();
        everListed.values().stream()
                .filter(this::isStored)
                .forEach(each -> stored.set((int) each.startOffset(), (int) each.endOffset() + 1));
        int missing = stored.nextClearBit((int) deletedUntil);
        ViolationException.check(
                missing >= broker.log().localStartOffset(),
                ONLY_COPY_KEPT,
                "offset %d is in neither tier; the catalog lists %s",
                missing,
                broker.segments());
    }
}
