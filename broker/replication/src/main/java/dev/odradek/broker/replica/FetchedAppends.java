package dev.odradek.broker.replica;

import dev.odradek.base.check.Invariant;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.fetch.PipelineTags.SentRange;
import dev.odradek.broker.replica.BusyDirectories.Directory;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.DirectoryIo;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Appends the records of fetch responses, with one write per log directory for those that are
/// processed together.
@OwnedBy("the fetcher's event loop; a write's entries are owned by its thread while it runs")
final class FetchedAppends {
    private final TaskQueue loop;
    private final BusyDirectories directories;
    private final PipelineBudget budget;
    private final Fetcher fetcher;
    private final Map<DirectoryIo, DirectoryWrite> gathered = new LinkedHashMap<>();

    /// Callbacks that run on the event loop and must not throw.
    interface Fetcher {
        /// Called when an append has finished. Its records are valid until this method returns.
        void onAppended(Append append);

        /// Called when the directory's write queue had no room for the append, which did not run.
        void onRejected(FollowedPartition partition);

        /// Sends the next fetch if one is due.
        void fetch();
    }

    /// One partition's part of a response.
    ///
    /// @param range null unless the records are pipelined
    record Part(PartitionData data, ByteBuf records, @Nullable SentRange range) {}

    /// One partition's parts of consecutive responses, and the result of appending them.
    static final class Append {
        final FollowedPartition partition;
        final Directory directory;
        // Whether the response is for an earlier fetch offset. If so, only the leader's high
        // watermark and log start offset are applied.
        final boolean isStale;
        private final List<Part> parts = new ArrayList<>(1);
        private boolean isSubmitted;
        int sizeBytes;
        // The part that the outcome describes: the first that was not appended, or the last.
        Part last;
        // Null if the leader epoch has ended or the append failed.
        @Nullable AppendOutcome outcome;
        @Nullable Throwable failure;

        private Append(
                FollowedPartition partition, Directory directory, Part first, boolean isStale) {
            this.partition = partition;
            this.directory = directory;
            this.last = first;
            this.isStale = isStale;
        }

        private void run() {
            try {
                for (Part part : parts) {
                    last = part;
                    outcome = partition.append(part.data(), part.records(), part.range());
                    if (!(outcome instanceof AppendOutcome.Appended)) {
                        return;
                    }
                }
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                outcome = null;
                failure = e;
            }
        }
    }

    FetchedAppends(
            TaskQueue loop, BusyDirectories directories, PipelineBudget budget, Fetcher fetcher) {
        this.loop = loop;
        this.directories = directories;
        this.budget = budget;
        this.fetcher = fetcher;
    }

    /// Adds a part to the next [#submit], and retains its records. Its partition must have no
    /// append in progress from an earlier one.
    void add(FollowedPartition partition, Part part, boolean isStale) {
        Append append = partition.state().append();
        Invariant.check(
                append == null || !append.isSubmitted, "a running append gets more records");
        DirectoryIo io = append == null ? partition.io() : append.directory.io();
        DirectoryWrite write =
                gathered.computeIfAbsent(io, _ -> new DirectoryWrite(directories.begin(io)));
        if (append == null) {
            append = new Append(partition, write.directory, part, isStale);
            partition.state().beginAppend(append);
            write.appends.add(append);
        }
        part.records().retain();
        append.parts.add(part);
        append.sizeBytes += part.records().readableBytes();
        write.sizeBytes += part.records().readableBytes();
    }

    /// Starts the added appends. They may finish before this method returns.
    void submit() {
        if (!gathered.isEmpty()) {
            List<DirectoryWrite> writes = List.copyOf(gathered.values());
            gathered.clear();
            writes.forEach(write -> write.appends.forEach(append -> append.isSubmitted = true));
            for (DirectoryWrite write : writes) {
                write.directory.io().writes().submit(loop, write);
            }
        }
    }

    private final class DirectoryWrite implements WriteLane.Write {
        private final Directory directory;
        private final List<Append> appends = new ArrayList<>();
        private int sizeBytes;
        private boolean isDelayed;

        DirectoryWrite(Directory directory) {
            this.directory = directory;
        }

        @Override
        public int sizeBytes() {
            return sizeBytes;
        }

        @Override
        public void run() {
            appends.forEach(Append::run);
        }

        @Override
        public void delayed() {
            isDelayed = true;
            budget.charge(sizeBytes);
            directory.delayed();
        }

        @Override
        public void complete() {
            end(true);
        }

        @Override
        public void reject() {
            end(false);
        }

        private void end(boolean hasRun) {
            for (Append append : appends) {
                append.partition.state().endAppend(append.sizeBytes > 0);
                if (hasRun) {
                    fetcher.onAppended(append);
                } else {
                    fetcher.onRejected(append.partition);
                }
                append.parts.forEach(part -> part.records().release());
            }
            if (isDelayed) {
                budget.charge(-sizeBytes);
            }
            directory.end();
            fetcher.fetch();
        }
    }
}
