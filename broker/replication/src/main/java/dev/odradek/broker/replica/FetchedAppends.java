package dev.odradek.broker.replica;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.disk.WriteLane;
import dev.odradek.base.task.TaskQueue;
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

/// Appends the records of fetch responses, with one write per response and log directory.
@OwnedBy("the fetcher's event loop; a write's entries are owned by its thread while it runs")
final class FetchedAppends {
    private final TaskQueue loop;
    private final BusyDirectories directories;
    private final Fetcher fetcher;
    private final Map<DirectoryIo, DirectoryWrite> gathered = new LinkedHashMap<>();

    /// Callbacks that run on the event loop and must not throw.
    interface Fetcher {
        /// Called when an append has finished. Its records are valid until this method returns.
        ///
        /// @param deferred the latest response that arrived during the append, or null
        void onAppended(Append append, @Nullable PartitionData deferred);

        /// Called when the directory's write queue had no room for the append, which did not run.
        void onRejected(FollowedPartition partition);

        /// Sends the next fetch if one is due.
        void fetch();
    }

    /// One partition's part of a response, and its result.
    static final class Append {
        final FollowedPartition partition;
        final PartitionData data;
        final ByteBuf records;
        // Whether the response is for an earlier fetch offset. If so, only the leader's high
        // watermark and log start offset are applied.
        final boolean isLate;
        // Null if the leader epoch has ended or the append failed.
        @Nullable AppendOutcome outcome;
        @Nullable Throwable failure;

        Append(FollowedPartition partition, PartitionData data, ByteBuf records, boolean isLate) {
            this.partition = partition;
            this.data = data;
            this.records = records;
            this.isLate = isLate;
        }

        private void run() {
            try {
                outcome = partition.append(data, records);
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                failure = e;
            }
        }
    }

    FetchedAppends(TaskQueue loop, BusyDirectories directories, Fetcher fetcher) {
        this.loop = loop;
        this.directories = directories;
        this.fetcher = fetcher;
    }

    /// Adds an append to the next [#submit], and retains its records. Its partition must have no
    /// other append in progress.
    void add(Append append) {
        FollowedPartition partition = append.partition;
        DirectoryWrite write =
                gathered.computeIfAbsent(
                        partition.io(), io -> new DirectoryWrite(directories.begin(io)));
        partition.state().beginAppend(write.directory);
        append.records.retain();
        write.appends.add(append);
        write.sizeBytes += append.records.readableBytes();
    }

    /// Starts the added appends. They may finish before this method returns.
    void submit() {
        if (!gathered.isEmpty()) {
            List<DirectoryWrite> writes = List.copyOf(gathered.values());
            gathered.clear();
            for (DirectoryWrite write : writes) {
                write.directory.io().writes().submit(loop, write);
            }
        }
    }

    private final class DirectoryWrite implements WriteLane.Write {
        private final Directory directory;
        private final List<Append> appends = new ArrayList<>();
        private int sizeBytes;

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
                PartitionData deferred = append.partition.state().endAppend();
                if (hasRun) {
                    fetcher.onAppended(append, deferred);
                } else {
                    fetcher.onRejected(append.partition);
                }
                append.records.release();
            }
            directory.end();
            submit();
            fetcher.fetch();
        }
    }
}
