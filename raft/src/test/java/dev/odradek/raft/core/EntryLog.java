package dev.odradek.raft.core;

import dev.odradek.raft.record.OffsetAndEpoch;
import dev.odradek.wire.codec.RecordBytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// An in-memory log with one entry per offset.
final class EntryLog implements LogView {
    record Entry(int epoch, String value) {}

    /// The entries in a fetch response.
    record Entries(List<Entry> entries) implements RecordBytes {
        @Override
        public int sizeBytes() {
            return entries.size();
        }
    }

    final List<Entry> entries = new ArrayList<>();
    int flushed;
    @Nullable OffsetAndEpoch snapshot;
    long start;
    boolean isIncomplete;

    EntryLog append(int... epochs) {
        for (int epoch : epochs) {
            entries.add(new Entry(epoch, "e" + epoch + "." + entries.size()));
        }
        return this;
    }

    /// Discards unflushed entries, as a crash would.
    void loseUnflushed() {
        while (entries.size() > flushed) {
            entries.removeLast();
        }
    }

    @Override
    public long startOffset() {
        return start;
    }

    @Override
    public OffsetAndEpoch end() {
        return new OffsetAndEpoch(
                entries.size(), entries.isEmpty() ? 0 : entries.getLast().epoch());
    }

    @Override
    public OffsetAndEpoch endOfEpoch(int epoch) {
        if (entries.isEmpty() || epoch > entries.getLast().epoch()) {
            return end();
        }
        int at = entries.size();
        while (at > 0 && entries.get(at - 1).epoch() > epoch) {
            at--;
        }
        return new OffsetAndEpoch(at, at == 0 ? epoch : entries.get(at - 1).epoch());
    }

    @Override
    public @Nullable OffsetAndEpoch earliestSnapshot() {
        return snapshot;
    }

    @Override
    public @Nullable OffsetAndEpoch latestSnapshot() {
        return snapshot;
    }

    @Override
    public boolean isIncomplete() {
        return isIncomplete;
    }
}
