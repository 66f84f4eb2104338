package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.EncodedHeaders;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import dev.odradek.wire.record.RecordCursor;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RecordProducerTest {
    @Test
    void rejectsCopyOfMalformedHeaderName() {
        ByteBuf batch = Unpooled.buffer();
        try (var builder = new RecordBatchBuilder(batch, Codec.NONE);
                var cursor = new RecordCursor(Long.MAX_VALUE)) {
            builder.append(0, 0, (byte[]) null, null, new EncodedHeaders().addBytes("h", null));
            builder.finish();
            // The batch ends with the header's name and the length of its value.
            batch.setByte(batch.writerIndex() - 2, 0xFF);
            assertThat(cursor.open(new RecordBatchView().wrap(batch, 0)).next()).isTrue();
            RecordContent original =
                    Objects.requireNonNull(
                            new RecordSelector(RecordFilter.NONE, Decoding.NONE, 1024)
                                    .select(cursor));

            assertThatThrownBy(() -> RecordProducer.requireExactHeaderKeys(original, original))
                    .hasMessageContaining("rename or remove");
            RecordProducer.requireExactHeaderKeys(
                    original, new RecordContent(null, null, List.of(), 0));
        }
    }
}
