package dev.odradek.log.node;

import static dev.odradek.log.Batches.batch;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.LogFailureException;
import dev.odradek.log.PartitionLog;
import dev.odradek.log.checkpoint.PageCacheMark;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// After a process-only crash, the page cache still holds all written data, so recovery checks only
/// the tail of each log. These tests corrupt data that only a full check would find, to reveal
/// which check ran.
@SuppressWarnings("NullAway.Init") // JUnit calls start()
final class PageCacheTrustTest {
    private static final int BATCHES = 10;
    private static final LogConfig CONFIG =
            LogConfig.defaults().with(SegmentConfig.DEFAULTS.withSegmentBytes(300));

    private SimulatedNode node;

    @BeforeEach
    void start() {
        node = new SimulatedNode(new SplittableRandom(1), MetadataOrder.JOURNALLED, CONFIG);
        node.createDirectory();
        node.boot();
        PartitionLog log = node.directories.create(SimulatedNode.ORDERS, new Uuid(1, 2), CONFIG);
        for (int i = 0; i < BATCHES; i++) {
            log.appendAsLeader(batch().producer(7, 0, i).ofSize(1, 100), 3, AppendOrigin.CLIENT);
        }
    }

    private PartitionLog killAndBoot() {
        node.disk.kill();
        return Objects.requireNonNull(node.boot());
    }

    private List<Path> segments() throws IOException {
        return node.disk.mount().list(SimulatedNode.PARTITION).stream()
                .filter(name -> name.endsWith(".log"))
                .map(SimulatedNode.PARTITION::resolve)
                .toList();
    }

    private void corruptFirstSegment() throws IOException {
        Path first = segments().getFirst();
        node.disk.flipBit(first, node.disk.mount().sizeBytes(first) * 8 - 1);
    }

    @Test
    void trustsSealedSegments() throws IOException {
        corruptFirstSegment();

        PartitionLog log = killAndBoot();

        assertThat(log.logEndOffset()).isEqualTo(BATCHES);
        assertThat(log.latestEpoch()).isEqualTo(3);
        assertThat(log.activeProducers())
                .singleElement()
                .satisfies(producer -> assertThat(producer.lastSequence()).isEqualTo(BATCHES - 1));
    }

    @Test
    void checksAllSegmentsIfIncarnationIsUnknown() throws IOException {
        corruptFirstSegment();
        node.disk.reportsIncarnation(false);

        assertThat(killAndBoot().logEndOffset()).isLessThan(BATCHES);
    }

    @Test
    void checksAllSegmentsAfterFailedFlush() throws IOException {
        PartitionLog log = Objects.requireNonNull(node.directories.get(SimulatedNode.ORDERS));
        node.disk.fail(
                DiskCall.FORCE,
                path -> path.toString().endsWith(".log"),
                1,
                DiskError.INPUT_OUTPUT);
        try {
            log.maintenance().flush();
        } catch (LogFailureException e) {
            assertThat(log.failure()).contains("flush failed");
        }
        corruptFirstSegment();

        assertThat(killAndBoot().logEndOffset()).isLessThan(BATCHES);
    }

    /// A device that fails to write records may also fail to write the mark that records the
    /// failure.
    @ParameterizedTest
    @ValueSource(strings = {"writes failed", "", "\0\0\0\0", "bo"})
    void invalidMarkImpliesFailedWrites(String mark) throws IOException {
        Path file = SimulatedNode.DIRECTORY.resolve(".odradek-page-cache");
        try (var written = node.disk.mount().open(file, Disk.Access.WRITE)) {
            written.truncate(0);
            written.write(ByteBuffer.wrap(mark.getBytes(StandardCharsets.UTF_8)), 0);
        }

        assertThat(PageCacheMark.mayHideFailedWrites(node.disk.mount(), SimulatedNode.DIRECTORY))
                .isTrue();
        assertThat(killAndBoot().logEndOffset()).isEqualTo(BATCHES);
        assertThat(PageCacheMark.isValid(node.disk.mount(), SimulatedNode.DIRECTORY)).isTrue();
    }

    /// The process could crash between two writes of the mark.
    @Test
    void doesNotRewriteValidMark() throws IOException {
        corruptFirstSegment();
        node.disk.fail(
                DiskCall.WRITE,
                path -> path.endsWith(".odradek-page-cache"),
                1,
                DiskError.INPUT_OUTPUT);
        killAndBoot();

        assertThat(killAndBoot().logEndOffset()).isEqualTo(BATCHES);
    }

    @Test
    void truncatesTornTail() throws IOException {
        Path last = segments().getLast();
        Disk mount = node.disk.mount();
        try (var file = mount.open(last, Disk.Access.UPDATE)) {
            byte[] torn = {0, 0, 0, 0, 0, 0, 0, 10, 0, 0, 1};
            file.write(ByteBuffer.wrap(torn), file.sizeBytes());
        }

        PartitionLog log = killAndBoot();

        assertThat(log.logEndOffset()).isEqualTo(BATCHES);
        assertThat(
                        log.appendAsLeader(
                                batch().producer(7, 0, BATCHES).of("next"), 3, AppendOrigin.CLIENT))
                .isInstanceOf(AppendOutcome.Appended.class);
        assertThat(TestNode.values(log)).hasSize(BATCHES + 1);
    }

    @Test
    void flushesUnflushedDataInBackground() {
        PartitionLog log = killAndBoot();
        assertThat(log.recoveryPoint()).isLessThan(BATCHES);

        node.writeBack().round();

        assertThat(log.recoveryPoint()).isEqualTo(BATCHES);
    }
}
