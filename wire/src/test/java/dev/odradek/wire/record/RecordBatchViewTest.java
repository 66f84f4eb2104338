package dev.odradek.wire.record;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.compress.Codec;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Random;
import org.junit.jupiter.api.Test;

class RecordBatchViewTest {
    private final Random random = new Random(1);

    @Test
    void logAppendTimeKeepsTheCrcValidForBatchesOfAnySize() {
        for (int i = 0; i < 100; i++) {
            RecordBatchView batch = batch(random.nextInt(1 << (i % 22)));
            for (long timestampMs : new long[] {random.nextLong(), 1_000, 1_001, 1_001, -1}) {
                batch.logAppendTime(timestampMs);

                assertThat(batch.isLogAppendTime()).isTrue();
                assertThat(batch.maxTimestamp()).isEqualTo(timestampMs);
                assertThat(batch.lastOffsetDelta()).isZero();
                assertThat(batch.crc()).isEqualTo(batch.computeCrc());
            }
        }
    }

    @Test
    void logAppendTimeDoesNotHideDamage() {
        ByteBuf bytes = bytes(10);
        bytes.setByte(bytes.writerIndex() - 1, 1);
        RecordBatchView batch = new RecordBatchView().wrap(bytes, 0);

        batch.logAppendTime(5);

        assertThat(batch.isCrcValid()).isFalse();
    }

    private RecordBatchView batch(int valueBytes) {
        return new RecordBatchView().wrap(bytes(valueBytes), 0);
    }

    private ByteBuf bytes(int valueBytes) {
        var value = new byte[valueBytes];
        random.nextBytes(value);
        ByteBuf target = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(target, Codec.NONE)) {
            builder.append(7, (byte[]) null, value);
            builder.finish();
        }
        return target;
    }
}
