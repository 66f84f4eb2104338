package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.PartitionLog;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentFiles;
import dev.odradek.log.segment.SegmentFiles.Kind;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Flips a producer field of a batch that recovery reads to rebuild the producer state.
@SuppressWarnings("NullAway.Init") // JUnit sets the fields
final class DamagedProducerFieldTest {
    private static final long PRODUCER_ID = 7;

    // Together they exceed the tail that recovery always verifies.
    private static final int BATCHES = 60;
    private static final int VALUE_BYTES = 100_000;

    @TempDir Path path;
    private TestNode node;
    private PartitionLog log;

    private enum Field {
        PRODUCER_ID(BatchLayout.PRODUCER_ID_AT + 7, 0x01),
        PRODUCER_ID_SIGN(BatchLayout.PRODUCER_ID_AT, 0x80),
        PRODUCER_EPOCH(BatchLayout.PRODUCER_EPOCH_AT + 1, 0x01),
        BASE_SEQUENCE(BatchLayout.BASE_SEQUENCE_AT + 2, 0x01),
        TRANSACTIONAL(BatchLayout.ATTRIBUTES_AT + 1, 0x10),
        CONTROL(BatchLayout.ATTRIBUTES_AT + 1, 0x20);

        private final int position;
        private final byte mask;

        Field(int position, int mask) {
            this.position = position;
            this.mask = (byte) mask;
        }

        void flipInThirdBatch(Path segment) throws IOException {
            byte[] bytes = Files.readAllBytes(segment);
            bytes[2 * (bytes.length / BATCHES) + position] ^= mask;
            Files.write(segment, bytes);
        }
    }

    @BeforeEach
    void fill() {
        node = new TestNode(path);
        node.trustsPageCache = true;
        log = node.start();
        for (int i = 0; i < BATCHES; i++) {
            log.appendAsLeader(
                    batch().producer(PRODUCER_ID, 0, i).ofSize(1, VALUE_BYTES),
                    0,
                    AppendOrigin.CLIENT);
        }
    }

    @AfterEach
    void close() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void isSkippedInTheActiveSegment(Field field) throws IOException {
        node.kill();
        field.flipInThirdBatch(file(0, Kind.LOG));

        assertDamageIsSkipped(node.start());
    }

    @ParameterizedTest
    @EnumSource
    void isSkippedInAClosedSegmentWithoutASnapshot(Field field) throws IOException {
        log.roll();
        node.kill();
        Files.deleteIfExists(file(BATCHES, Kind.PRODUCER_SNAPSHOT));
        field.flipInThirdBatch(file(0, Kind.LOG));

        assertDamageIsSkipped(node.start());
    }

    private Path file(long offset, Kind kind) {
        return SegmentFiles.path(node.partitionPath(), offset, kind);
    }

    private static void assertDamageIsSkipped(PartitionLog recovered) {
        assertThat(recovered.isDamaged()).isTrue();
        assertThat(recovered.logEndOffset()).isEqualTo(BATCHES);
        assertThat(recovered.activeProducers())
                .singleElement()
                .satisfies(producer -> {
                    assertThat(producer.producerId()).isEqualTo(PRODUCER_ID);
                    assertThat(producer.epoch()).isZero();
                    assertThat(producer.lastSequence()).isEqualTo(BATCHES - 1);
                    assertThat(producer.transactionFirstOffset()).isNegative();
                });
    }
}
