package dev.odradek.log;

import java.io.IOException;

/// A flush of one log whose files the caller syncs, together with those of other logs.
public final class PendingFlush {
    private final LogFlush flush;
    private final LogFlush.Round round;
    private final EpochFile epochFile;
    private final boolean hasEpochs;

    /// Stages the leader epochs of the flushed records, without syncing them.
    PendingFlush(LogFlush flush, LogFlush.Round round, EpochFile epochFile) throws IOException {
        this.flush = flush;
        this.round = round;
        this.epochFile = epochFile;
        this.hasEpochs = epochFile.stage();
    }

    /// Whether leader epochs were staged. If so, call [#commitEpochs] once they are synced.
    public boolean hasEpochs() {
        return hasEpochs;
    }

    /// Moves the staged leader epochs into place. They are durable once the directory is synced.
    public void commitEpochs() throws IOException {
        epochFile.commit();
    }

    /// Records that everything in this flush is durable.
    public void complete() {
        flush.complete(round);
    }
}
