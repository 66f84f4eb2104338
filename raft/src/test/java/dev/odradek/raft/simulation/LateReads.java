package dev.odradek.raft.simulation;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.raft.store.MetadataStore;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.record.RecordBatchView;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.SplittableRandom;

/// Makes leaders send fetch responses as Kafka does: the records are read from the log only when
/// the socket accepts them, by which time the sender may have replaced them (KAFKA-18723).
///
/// Kafka reads at the same file position. This class reads at the same offset, which is the case
/// that a follower cannot detect by offsets and checksums.
final class LateReads {
    private static final long STALL_MS_MAX = 1_500;

    private final SplittableRandom random;
    private double stallProbability;

    LateReads(SplittableRandom random) {
        this.random = random;
    }

    void begin() {
        stallProbability = random.nextDouble(0.2, 0.8);
    }

    void heal() {
        stallProbability = 0;
    }

    /// Runs `send` at once, or after a stall and with the records that the log has then.
    void send(Message response, MetadataStore store, TaskQueue loop, Runnable send) {
        if (response instanceof FetchResponse fetch
                && !fetch.responses().isEmpty()
                && random.nextDouble() < stallProbability) {
            loop.schedule(
                    random.nextLong(STALL_MS_MAX),
                    () -> {
                        readAgain(fetch.responses().getFirst().partitions().getFirst(), store);
                        send.run();
                    });
        } else {
            send.run();
        }
    }

    private static void readAgain(FetchResponse.PartitionData data, MetadataStore store) {
        if (!(data.records() instanceof BufferedRecords(var buffer)) || !buffer.isReadable()) {
            return;
        }
        long offset = new RecordBatchView().wrap(buffer, buffer.readerIndex()).baseOffset();
        if (offset >= store.startOffset() && offset < store.end().offset()) {
            try {
                data.records(new BufferedRecords(store.log().read(offset, buffer.readableBytes())));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
