package dev.odradek.log.recover;

import static dev.odradek.log.PartitionImage.DIRECTORY;
import static dev.odradek.log.PartitionImage.atOffsets;
import static dev.odradek.log.PartitionImage.script;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileStamp;
import dev.odradek.log.checkpoint.CleanShutdownMarker;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Stores the summary of a clean shutdown in the manifest, and restores a log from it.
final class SummarizedLogTest {
    private static final Path ROOT = Path.of("/");
    private static final Path MANIFEST = ROOT.resolve(LogManifest.FILE_NAME);

    private final RecoveryFixture log;

    SummarizedLogTest() throws IOException {
        log = new RecoveryFixture();
    }

    private @Nullable RecoveredLog restore(LogSummary summary) throws IOException {
        return SummarizedLog.open(log.request(), summary);
    }

    private void writeManifest(LogSummary summary) throws IOException {
        LogManifest.writeWithMarker(log.disk(), ROOT, 7, List.of(summary));
    }

    @Test
    void restoresALogWhoseFirstSegmentDoesNotExistYet() throws IOException {
        RecoveredLog restored = requireNonNull(restore(log.summarize()));

        assertThat(restored.logEndOffset()).isZero();
        assertThat(restored.segments().getFirst().file().isCreated()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"0, true", "1, false"})
    void logNearTheHighestOffsetIsRecoveredFromItsFiles(long beyond, boolean isRestored)
            throws IOException {
        log.segment(Long.MAX_VALUE - Integer.MAX_VALUE + beyond);

        assertThat(restore(log.summarize()) != null).isEqualTo(isRestored);
    }

    @Test
    void knowsItsSnapshotsAndDeletesThoseWithinSegments() throws IOException {
        log.segment(0, atOffsets("0 1"));
        log.snapshot(2);
        LogSummary before = log.summarize();
        log.snapshot(1);
        var summary =
                new LogSummary(
                        before.partition(),
                        before.topicId(),
                        log.disk().stamp(DIRECTORY),
                        0,
                        2,
                        before.epochs(),
                        before.producers(),
                        List.of(1L, 2L),
                        before.segments());

        RecoveredLog restored = requireNonNull(restore(summary));

        assertThat(restored.producers().snapshots().offsets()).containsExactly(2L);
        assertThat(log.names(".snapshot")).containsExactly("2.snapshot");
    }

    @Test
    void manyProducersAreReadFromTheirSnapshot() throws IOException {
        String batches =
                IntStream.range(0, 20)
                        .mapToObj(id -> "idempotent" + id)
                        .collect(Collectors.joining(" "));
        log.segment(0, script(0, batches));
        log.snapshot(20, script(0, batches));
        LogSummary written = log.summarize();
        writeManifest(written);

        LogSummary read =
                requireNonNull(LogManifest.read(log.disk(), ROOT).get(written.partition()));

        assertThat(read.producers()).isNull();
        assertThat(requireNonNull(restore(read)).producers().entries()).hasSize(20);
    }

    /// Release 1.1.0 must not trust the summary of a log whose inventory it would leave outdated.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void earlierReleasesSeeAChangedDirectoryIfTheLogHasClosedSegments(boolean hasClosedSegment)
            throws IOException {
        log.segment(0, atOffsets("0"));
        if (hasClosedSegment) {
            log.segment(1);
        }
        LogSummary summary = log.summarize();
        writeManifest(summary);

        FileStamp stamp = summary.directory();
        ByteBuf plain = Unpooled.copyLong(stamp.inode(), stamp.modifiedNs(), stamp.sizeBytes());
        int position =
                ByteBufUtil.indexOf(plain, Unpooled.wrappedBuffer(log.disk().read(MANIFEST)));
        assertThat(position < 0).isEqualTo(hasClosedSegment);
        assertThat(LogManifest.read(log.disk(), ROOT).values())
                .extracting(LogSummary::directory)
                .containsExactly(stamp);
    }

    @Test
    void shutdownIsCleanWithoutAManifestIfThatCannotBeWritten() throws IOException {
        writeManifest(log.summarize());
        CleanShutdownMarker.delete(log.disk(), ROOT);
        log.sim.fail(DiskCall.WRITE, Disk.staged(MANIFEST)::equals, 1, DiskError.NO_SPACE);

        writeManifest(log.summarize());

        assertThat(CleanShutdownMarker.exists(log.disk(), ROOT)).isTrue();
        assertThat(log.disk().exists(MANIFEST)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"true, 9, true", "true, 10, false", "false, 9, false"})
    void remoteRecordsInTheSummaryStandInForALostCheckpoint(
            boolean isTiered, long startOffset, boolean isFromCheckpoint) throws IOException {
        log.segment(10, atOffsets("10"));
        log.start = LogStart.of(true, startOffset, null);

        assertThat(LogStart.of(isTiered, null, log.summarize()).isFromCheckpoint())
                .isEqualTo(isFromCheckpoint);
    }
}
