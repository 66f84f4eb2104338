package dev.odradek.broker.mirror.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.compress.Codec;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.ControlRecordType;
import dev.odradek.wire.record.ControlRecords;
import dev.odradek.wire.record.EndTxnMarker;
import dev.odradek.wire.record.RecordBatchBuilder;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class RewrittenBatchesTest {
    private static final TopicMirror MIRROR = TopicMirror.copying("cluster", Uuid.ZERO, -1, 42, 0);

    private final FakeLog source = new FakeLog();

    @Test
    void neverGivesACorruptBatchAValidChecksum() {
        RecordBatchView corrupt = source.append("a").append("b").batches.getLast();
        corrupt.buffer().setByte(corrupt.endAt() - 2, 'x');
        assertThat(rewrite(0).records()).containsExactly("0=a");
        assertThatThrownBy(() -> rewrite(1)).hasMessageContaining("wrong checksum");
    }

    @Test
    void stopsAtABatchOfALaterLeader() {
        source.append("a").epoch++;
        source.append("b");
        assertThat(rewrite(0).records()).containsExactly("0=a");
    }

    @Test
    void cutsABatchThatStartsBeforeThePosition() {
        source.append("a", "b", "c");
        assertThat(rewrite(2).records()).containsExactly("2=c");
        assertThat(rewrite(2).batches.getFirst().lastSequence()).isEqualTo(2);
    }

    @Test
    void keepsMarkersAndEmptiesOtherControlBatches() {
        source.add(ControlRecords.markerBatch(7, (short) 0, 0, new EndTxnMarker(false, 3)))
                .add(foreignControl());
        FakeLog copy = rewrite(0);
        assertThat(copy.batches)
                .extracting(RecordBatchView::isControl)
                .containsExactly(true, false);
        assertThat(copy.batches)
                .extracting(RecordBatchView::producerId)
                .containsExactly(MIRROR.shift(7), -1L);
        assertThat(copy.batches.getLast().recordCount()).isZero();
        assertThat(copy.end).isEqualTo(2);
    }

    @Test
    void convertsOldMessages() {
        // Offset, length, checksum, magic 0 and attributes, no key, and a value.
        ByteBuf message =
                Unpooled.buffer()
                        .writeLong(5)
                        .writeInt(15)
                        .writeInt(0)
                        .writeShort(0)
                        .writeInt(-1)
                        .writeInt(1)
                        .writeByte('a');
        message.setInt(
                BatchLayout.PREFIX_BYTES, new RecordBatchView().wrap(message, 0).computeCrc());
        source.add(message);
        assertThat(rewrite(0).records()).containsExactly("5=a");
    }

    @Test
    void fingerprintToleratesMissingRecordsButNotChangedOnes() {
        ByteBuf copied = batch(7, 2, "a", "b", "c");
        assertThat(contradicts(copied, batch(7, 2, "a", "b"))).isFalse();
        assertThat(contradicts(copied, batch(7, 2))).isFalse();
        assertThat(contradicts(copied, batch(7, 2, "a", "x"))).isTrue();
    }

    @Test
    void emptiedBatchMustKeepItsProducerAndLastOffset() {
        assertThat(contradicts(batch(7, 0, "a"), batch(8, 0))).isTrue();
        assertThat(contradicts(batch(7, 0, "a"), batch(7, 1))).isTrue();
    }

    @Test
    void foreignControlBatchContradictsACopiedRecord() {
        assertThat(contradicts(batch(-1, 1, "a", "b"), foreignControl())).isTrue();
        assertThat(contradicts(foreignControl(), foreignControl())).isFalse();
    }

    @Test
    void recordsContradictAnEmptyCopyUnlessCompactionExplainsIt() {
        assertThat(contradicts(foreignControl(), batch(-1, 1, "a", "b"), false)).isTrue();
        assertThat(contradicts(batch(-1, 1), batch(-1, 1, "a", "b"), true)).isFalse();
        assertThat(contradicts(batch(-1, 1), batch(-1, 2, "a", "b", "c"), true)).isTrue();
    }

    private static boolean contradicts(ByteBuf copied, ByteBuf original) {
        return contradicts(copied, original, false);
    }

    private static boolean contradicts(ByteBuf copied, ByteBuf original, boolean isCompacted) {
        var copy = Objects.requireNonNull(RewrittenBatches.rewrite(copied, 0, -1, MIRROR));
        var again = Objects.requireNonNull(RewrittenBatches.rewrite(original, 0, -1, MIRROR));
        return BatchFingerprint.of(copy.bytes(), copy.end())
                .contradicts(
                        new RecordBatchView().wrap(original, 0),
                        again.bytes(),
                        copy.end(),
                        isCompacted);
    }

    private static ByteBuf batch(long producerId, long lastOffset, String... values) {
        ByteBuf bytes = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(bytes, Codec.NONE)) {
            if (producerId >= 0) {
                batch.producer(producerId, (short) 0, 0);
            }
            for (String value : values) {
                batch.append(1_000, null, value.getBytes(UTF_8));
            }
            batch.lastOffset(lastOffset).finish();
        }
        return bytes;
    }

    private static ByteBuf foreignControl() {
        ByteBuf other = Unpooled.buffer();
        try (var batch = new RecordBatchBuilder(other, Codec.NONE).baseOffset(1)) {
            ControlRecords.append(batch, 0, ControlRecordType.LEADER_CHANGE, Unpooled.EMPTY_BUFFER);
            batch.finish();
        }
        return other;
    }

    private FakeLog rewrite(long from) {
        RewrittenBatches batches =
                RewrittenBatches.rewrite(source.read(from, 1_000, true), from, 0, MIRROR);
        FakeLog copy = new FakeLog().add(Objects.requireNonNull(batches).bytes());
        assertThat(copy.batches).allMatch(RecordBatchView::isCrcValid);
        return copy;
    }
}
