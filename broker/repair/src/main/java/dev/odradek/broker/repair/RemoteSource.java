package dev.odradek.broker.repair;

import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.repair.OtherReplicas.Fault;
import dev.odradek.broker.repair.OtherReplicas.Read;
import dev.odradek.wire.ErrorCode;
import io.netty.buffer.Unpooled;
import java.util.function.Consumer;

/// Reads from the copy in remote storage of a segment that is also local.
record RemoteSource(Partition partition) implements OtherReplicas.Source {
    private static final int READ_BYTES = 1024 * 1024;
    private static final long POLL_MS = 50;
    private static final int POLLS_MAX = 200;

    @Override
    public String name() {
        return "remote storage";
    }

    @Override
    public boolean isInSync() {
        return false;
    }

    @Override
    public void read(long offset, Consumer<Read> onDone) {
        poll(offset, 0, onDone);
    }

    private void poll(long offset, int polls, Consumer<Read> onDone) {
        switch (partition.remote().reader().readCopy(partition, offset, READ_BYTES)) {
            case RemoteRead.Found found -> {
                var batches = Unpooled.copiedBuffer(found.records().view());
                found.records().release();
                onDone.accept(new Read.Records(batches));
            }
            case RemoteRead.Waiting waiting
                    when waiting.error() == ErrorCode.NONE && polls < POLLS_MAX ->
                    partition.log().io().schedule(POLL_MS, () -> poll(offset, polls + 1, onDone));
            case RemoteRead.Waiting waiting ->
                    onDone.accept(
                            new Read.Failed(
                                    waiting.error() == ErrorCode.NONE
                                            ? "did not respond"
                                            : "returned " + waiting.error(),
                                    Fault.UNAVAILABLE));
            case RemoteRead.Empty _, RemoteRead.Local _ ->
                    onDone.accept(new Read.Failed("has no copy", Fault.NO_COPY));
        }
    }
}
