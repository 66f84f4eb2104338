package dev.odradek.log.compact;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.log.CleanedLog;
import dev.odradek.log.segment.Segment;
import dev.odradek.log.segment.SegmentConfig;
import dev.odradek.log.segment.SegmentFiles.Suffix;
import dev.odradek.log.segment.SimulatedSegments;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.record.BatchScanner;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// A list of real segments whose log state the test sets directly.
final class FakeCleanableLog implements CleanableLog {
    static final long DELETE_RETENTION_MS = 1_000;

    final Path directory;
    final List<Segment> segments = new ArrayList<>();
    final Map<Long, LastBatch> lastBatches = new HashMap<>();
    final List<Segment> suspected = new ArrayList<>();
    CompactionConfig compaction =
            new CompactionConfig(true, DELETE_RETENTION_MS, 0, Long.MAX_VALUE, 0);
    SegmentConfig segmentConfig = SegmentConfig.DEFAULTS;
    long startOffset;
    int truncations;
    boolean isStalled;
    boolean isBeingRewritten;
    boolean retainsTombstones;
    Runnable onSnapshot = () -> {};
    Runnable onReplace = () -> {};

    private final SimulatedSegments files;
    private final TopicPartition partition;
    private long endOffset;

    FakeCleanableLog(SimulatedSegments files, String topic) throws IOException {
        this.files = files;
        this.partition = new TopicPartition(topic, 0);
        this.directory = Path.of("/" + topic + "-0");
        files.createDirectory(directory);
        addSegment();
    }

    private void addSegment() throws IOException {
        var segment = new Segment(files.handles, directory, endOffset, 0, 0);
        segment.file().create();
        segments.add(segment);
    }

    /// Appends batches at the next offsets, unless they have higher ones.
    FakeCleanableLog append(ByteBuf... batches) throws IOException {
        for (ByteBuf batch : batches) {
            batch.setLong(0, Math.max(endOffset, batch.getLong(0)));
            SimulatedSegments.append(segments.getLast(), segmentConfig.indexIntervalBytes(), batch);
            endOffset = new RecordBatchView().wrap(batch, 0).nextOffset();
        }
        return this;
    }

    /// Appends batches, and then rolls.
    FakeCleanableLog sealed(ByteBuf... batches) throws IOException {
        append(batches);
        segments.getLast().seal();
        addSegment();
        return this;
    }

    ByteBuf content(Segment segment) {
        return Unpooled.wrappedBuffer(requireNonNull(files.disk.peek(segment.logFile())));
    }

    /// Returns each batch as its base offset and its records: `3 [a=1, b]`, `4 []` or `5 marker`.
    List<String> batches() {
        var batches = new ArrayList<String>();
        for (Segment segment : segments) {
            for (var scanner = new BatchScanner().over(content(segment)); scanner.next(); ) {
                RecordBatchView batch = scanner.batch();
                boolean isMarker = batch.isControl() && batch.recordCount() > 0;
                batches.add(
                        batch.baseOffset()
                                + " "
                                + (isMarker ? "marker" : CleanedLog.pairs(batch.slice())));
            }
        }
        return batches;
    }

    /// Checks that no cleaning is in progress, and that none has left a file.
    void assertIdle() {
        assertThat(isBeingRewritten).as("is being rewritten").isFalse();
        assertThat(files.disk.peekNames(directory)).noneMatch(name -> name.endsWith(".cleaned"));
    }

    @Override
    public TopicPartition topicPartition() {
        return partition;
    }

    @Override
    public CleanRules rules() {
        return new CleanRules(compaction, false, segmentConfig, 1 << 20, 1 << 20);
    }

    @Override
    public boolean isStalled() {
        return isStalled;
    }

    @Override
    public boolean isBeingRewritten() {
        return isBeingRewritten;
    }

    @Override
    public boolean retainsTombstones() {
        return retainsTombstones;
    }

    @Override
    public LogSnapshot snapshot() {
        onSnapshot.run();
        return new LogSnapshot(segments, startOffset, endOffset, endOffset, endOffset, truncations);
    }

    @Override
    public boolean isUnchangedSince(LogSnapshot snapshot) {
        return truncations == snapshot.truncations();
    }

    @Override
    public Map<Long, LastBatch> lastBatches() {
        return Map.copyOf(lastBatches);
    }

    @Override
    public void makeDurable() {}

    @Override
    public Segment newCleaned(long baseOffset) throws IOException {
        assertThat(isBeingRewritten).as("is being rewritten").isFalse();
        isBeingRewritten = true;
        return continueCleaned(baseOffset);
    }

    @Override
    public Segment continueCleaned(long baseOffset) throws IOException {
        Segment cleaned = Segment.cleaned(files.handles, directory, baseOffset, 0);
        cleaned.file().create();
        return cleaned;
    }

    @Override
    public void endRewrite() {
        isBeingRewritten = false;
    }

    @Override
    public void suspect(Segment segment, String problem) {
        suspected.add(segment);
    }

    @Override
    public boolean replace(LogSnapshot snapshot, List<Segment> cleaned, List<Segment> replaced)
            throws IOException {
        onReplace.run();
        if (!isUnchangedSince(snapshot)) {
            return false;
        }
        for (Segment each : replaced) {
            each.retire();
            each.markDeleted();
        }
        for (Segment each : cleaned) {
            assertThat(files.disk.durable(each.logFile()))
                    .as("durable content of %s", each)
                    .isEqualTo(files.disk.peek(each.logFile()));
            each.file().changeSuffix(Suffix.NONE);
        }
        segments.addAll(segments.indexOf(replaced.getFirst()), cleaned);
        segments.removeAll(replaced);
        return true;
    }
}
