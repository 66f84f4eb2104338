package dev.odradek.log;

import dev.odradek.log.index.AbortedTransaction;
import dev.odradek.log.producer.ProducerSnapshot;
import dev.odradek.log.producer.ProducerStates;
import dev.odradek.log.recover.ProducerReplay;
import dev.odradek.log.segment.ReplayMark;
import dev.odradek.log.segment.Segment;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/// Replays a log in use from a repaired segment that has a [ReplayMark], and replaces the producer
/// state and the later snapshots. A later segment whose transaction index turns out to be wrong
/// gets the mark, so that its own repair rebuilds that index.
///
/// The caller holds the segments lock. Appends wait only while the newest batches are replayed.
final class ProducerRepair {
    private final LogState state;
    private final BoundarySnapshots snapshots;
    private final Segment repaired;
    private final ProducerStates replayed;
    private final ProducerReplay replay;
    // The segment that is being replayed, and its aborted transactions so far.
    private Segment current;
    private final List<AbortedTransaction> aborted = new ArrayList<>();

    ProducerRepair(LogState state, Segment repaired) throws IOException {
        state.segmentsLock.checkHeld();
        this.state = state;
        this.snapshots = new BoundarySnapshots(state);
        this.repaired = repaired;
        this.current = repaired;
        this.replayed = snapshots.stateAt(repaired.baseOffset());
        this.replay = new ProducerReplay(replayed, aborted::add);
    }

    /// The mark stays if this fails.
    void run() throws IOException {
        catchUp();
        state.lock.lock();
        try {
            catchUp();
            checkIndex();
            adopt();
        } finally {
            state.lock.unlock();
        }
        state.listeners.onRepaired.run();
        state.environment.disk().syncDirectory(state.directory);
        ReplayMark.clear(repaired);
        // The mark has limited reads of committed records.
        state.listeners.onRepaired.run();
    }

    private void catchUp() throws IOException {
        long endOffset = state.end.offset();
        SegmentList segments = state.segments;
        while (segments.after(segments.floor(current.baseOffset())) instanceof Segment next) {
            replay.replayTo(List.of(current), next.baseOffset());
            checkIndex();
            if (!snapshots.write(next.baseOffset(), ProducerSnapshot.encode(replayed.entries()))) {
                throw new RepairException("the disk has no space for a producer snapshot");
            }
            replayed.highWatermark(state.highWatermark);
            current = next;
            aborted.clear();
        }
        replay.replayTo(List.of(current), Math.max(endOffset, current.baseOffset()));
    }

    /// A lower last stable offset only prolongs searches.
    private void checkIndex() throws IOException {
        List<AbortedTransaction> stored = current.transactionIndex().entries();
        boolean isRight = stored.size() == aborted.size();
        for (int i = 0; isRight && i < stored.size(); i++) {
            isRight =
                    stored.get(i).firstOffset() == aborted.get(i).firstOffset()
                            && stored.get(i).lastStableOffset()
                                    <= aborted.get(i).lastStableOffset();
        }
        if (!isRight && !current.equals(repaired)) {
            current.decidedOffset(0);
            ReplayMark.TRANSACTIONS.set(current);
        }
    }

    private void adopt() throws IOException {
        ProducerStates live = state.producers;
        live.deleteSnapshotsAfter(current.baseOffset());
        live.snapshots().deleteStrays(state.segments.all());
        synchronized (live) {
            replayed.copyVerificationsFrom(live);
            replayed.highWatermark(state.highWatermark);
            live.copyFrom(replayed);
            state.updateFirstUnstableOffset();
        }
    }
}
