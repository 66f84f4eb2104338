package dev.odradek.broker.console.records;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.sim.Seeds;
import dev.odradek.sim.SimClock;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.record.BatchLayout;
import dev.odradek.wire.record.RecordBatchView;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/// Tests that scans which continue one another return every record exactly once.
class PartitionScanTest {
    private static final int RUNS = 20;
    private static final int FETCHES_MAX = 5_000;
    private static final List<@Nullable String> THREE = List.of("a", "b", "c");

    private final FakeLog log = new FakeLog();
    private final SimClock clock = new SimClock();

    /// Reads the log in pages of `limit` records, each with a new scan, and returns them in offset
    /// order.
    private List<ScannedRecord> readAll(
            FakeLog source, boolean isBackward, int limit, RecordFilter filter, long deadlineMs) {
        var records = new ArrayList<ScannedRecord>();
        var range = new OffsetRange(0, source.endOffset());
        var deadline = new Deadline(clock, deadlineMs);
        int fetches = 0;
        var reader =
                new BatchReader(
                        new RecordSelector(filter, Decoding.NONE, RecordData.SHOWN_BYTES_MAX),
                        clock);
        while (range.size() > 0) {
            var scan =
                    new PartitionScan(0, range, isBackward, Scans.queue(limit, 100), limit, 1024);
            for (int taken = 0; taken < limit && scan.remaining().size() > 0; ) {
                if (scan.needsFetch()) {
                    assertThat(++fetches).isLessThan(FETCHES_MAX);
                    assertThat(scan.accept(source.fetch(scan.nextFetch()), reader, deadline))
                            .isTrue();
                } else {
                    records.add(scan.found().removeFirst());
                    taken++;
                }
            }
            range = scan.remaining();
        }
        return isBackward ? records.reversed() : records;
    }

    @Test
    void pagesThroughCompactedLogsInBothDirections() {
        var matching =
                new RecordFilter(
                        SearchTerm.ofText("needle", false), RecordFilter.Scope.ALL, Map.of());
        Seeds.forEach(
                RUNS,
                seed -> {
                    var random = new Random(seed);
                    var compacted = new FakeLog();
                    var all = new ArrayList<Long>();
                    var needles = new ArrayList<Long>();
                    for (int batch = random.nextInt(1, 30); batch > 0; batch--) {
                        compacted.skip(random.nextInt(4) == 0 ? 1L << random.nextInt(40) : 0);
                        var values = new ArrayList<@Nullable String>();
                        for (int i = 0, count = random.nextInt(1, 20); i < count; i++) {
                            boolean isKept = random.nextInt(3) > 0;
                            boolean isNeedle = isKept && random.nextInt(5) == 0;
                            values.add(
                                    isKept
                                            ? "x".repeat(1 << random.nextInt(16))
                                                    + (isNeedle ? "NEEDLE" : "")
                                            : null);
                            if (isKept) {
                                all.add(compacted.endOffset() + i);
                            }
                            if (isNeedle) {
                                needles.add(compacted.endOffset() + i);
                            }
                        }
                        compacted.append(
                                random.nextBoolean() ? Compression.NONE : Compression.GZIP, values);
                        if (random.nextInt(5) == 0) {
                            compacted.roll();
                        }
                    }
                    int limit = random.nextInt(1, 30);
                    long deadlineMs = random.nextInt(2);
                    for (boolean isBackward : List.of(false, true)) {
                        String description = isBackward ? "backward" : "forward";
                        assertThat(
                                        readAll(
                                                compacted,
                                                isBackward,
                                                limit,
                                                RecordFilter.NONE,
                                                deadlineMs))
                                .as(description)
                                .map(ScannedRecord::offset)
                                .isEqualTo(all);
                        assertThat(readAll(compacted, isBackward, limit, matching, deadlineMs))
                                .as(description)
                                .map(ScannedRecord::offset)
                                .isEqualTo(needles);
                    }
                });
    }

    @Test
    void listsEachWithheldRangeOnceAndContinuesAfterIt() {
        var matching =
                new RecordFilter(SearchTerm.ofText("b", false), RecordFilter.Scope.ALL, Map.of());
        Seeds.forEach(
                RUNS,
                seed -> {
                    var random = new Random(seed);
                    var damaged = new FakeLog();
                    var all = new ArrayList<OffsetRange>();
                    var matches = new ArrayList<OffsetRange>();
                    for (int batch = random.nextInt(1, 30); batch > 0; batch--) {
                        damaged.skip(random.nextInt(4) == 0 ? 1L << random.nextInt(40) : 0);
                        long base = damaged.endOffset();
                        if (random.nextInt(3) == 0) {
                            all.add(damaged.appendWithheld(random.nextInt(1, 200)));
                            matches.add(all.getLast());
                        } else {
                            damaged.append(Compression.NONE, THREE);
                            for (long offset = base; offset < damaged.endOffset(); offset++) {
                                all.add(new OffsetRange(offset, offset + 1));
                            }
                            matches.add(new OffsetRange(base + 1, base + 2));
                        }
                    }
                    int limit = random.nextInt(1, 30);
                    long deadlineMs = random.nextInt(2);
                    for (boolean isBackward : List.of(false, true)) {
                        assertThat(
                                        readAll(
                                                damaged,
                                                isBackward,
                                                limit,
                                                RecordFilter.NONE,
                                                deadlineMs))
                                .map(ScannedRecord::offsets)
                                .isEqualTo(all);
                        assertThat(readAll(damaged, isBackward, limit, matching, deadlineMs))
                                .map(ScannedRecord::offsets)
                                .isEqualTo(matches);
                    }
                });
    }

    @Test
    void showsBatchWithWrongChecksumAsRawBytes() {
        assertDamaged(batch -> batch.setByte(batch.writerIndex() - 2, 'x'), "checksum");
    }

    @Test
    void damagedOffsetDeltaDoesNotHideLaterBatches() {
        assertDamaged(batch -> batch.setInt(BatchLayout.LAST_OFFSET_DELTA_AT, 1_000), "checksum");
    }

    @Test
    void showsBatchWithUnknownMagicAsRawBytes() {
        assertDamaged(batch -> batch.setByte(BatchLayout.MAGIC_AT, 9), "magic");
    }

    @Test
    void showsBatchThatCannotBeDecompressedAsRawBytes() {
        assertDamaged(
                batch -> {
                    batch.setShort(BatchLayout.ATTRIBUTES_AT, 1);
                    batch.setInt(
                            BatchLayout.CRC_AT, new RecordBatchView().wrap(batch, 0).computeCrc());
                },
                "gzip");
    }

    private void assertDamaged(Consumer<ByteBuf> damage, String reason) {
        log.append(Compression.NONE, THREE);
        ByteBuf batch = log.append(Compression.NONE, THREE);
        log.append(Compression.NONE, THREE);
        damage.accept(batch);

        for (boolean isBackward : List.of(false, true)) {
            for (int limit : List.of(1, 2, 4, 50)) {
                List<ScannedRecord> records = readAll(log, isBackward, limit, RecordFilter.NONE, 1);
                assertThat(records)
                        .as("limit %d, backward %s", limit, isBackward)
                        .map(ScannedRecord::offset)
                        .containsExactly(0L, 1L, 2L, 3L, 6L, 7L, 8L);
                ScannedRecord damaged = records.get(3);
                assertThat(damaged.damage()).containsIgnoringCase(reason);
                assertThat(damaged.offsets()).isEqualTo(new OffsetRange(3, 6));
                assertThat(requireNonNull(damaged.content().value()).bytes())
                        .startsWith(ByteBufUtil.getBytes(batch));
            }
        }
    }
}
