package dev.odradek.broker.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.message.FetchResponse.AbortedTransaction;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import org.junit.jupiter.api.Test;

class AbortedBatchesTest {
    private static final long PRODUCER = 7;

    private final AbortedBatches aborted =
            new AbortedBatches(List.of(abortedFrom(20), abortedFrom(10)));

    @Test
    void transactionLastsFromItsFirstOffsetToItsMarker() {
        assertThat(isAborted(8, PRODUCER, false)).isFalse();
        assertThat(isAborted(9, PRODUCER, true)).isFalse();
        assertThat(isAborted(10, PRODUCER, false)).isTrue();
        assertThat(isAborted(11, PRODUCER, true)).isFalse();
        assertThat(isAborted(12, PRODUCER, false)).isFalse();
        assertThat(isAborted(13, PRODUCER, true)).isFalse();
        assertThat(isAborted(20, PRODUCER, false)).isTrue();
    }

    @Test
    void otherProducersAreIndependent() {
        assertThat(isAborted(11, PRODUCER + 1, false)).isFalse();
        assertThat(isAborted(12, PRODUCER + 1, true)).isFalse();
        assertThat(isAborted(13, PRODUCER, false)).isTrue();
    }

    private static AbortedTransaction abortedFrom(long offset) {
        return new AbortedTransaction().producerId(PRODUCER).firstOffset(offset);
    }

    private boolean isAborted(long offset, long producerId, boolean isMarker) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            batch.baseOffset(offset).producer(producerId, (short) 0, 0);
            batch.transactional(true).control(isMarker).append(0, new byte[0], new byte[0]);
            batch.finish();
        }
        return aborted.isNextAborted(new RecordBatchView().wrap(bytes, 0));
    }
}
