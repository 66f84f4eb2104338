package dev.odradek.broker.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.console.decode.Decoding;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.wire.compress.Compression;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/// Tests the time limits of a search, with a matcher that takes 100 ms for each record.
class ScanTimeTest {
    private final FakeLog log = new FakeLog();
    private final ManualClock clock = new ManualClock();

    /// Searches one fetch of three partitions with the same log, and returns the offsets reached.
    private List<Long> search(long deadlineMs) {
        ByteMatcher slow =
                (_, _, _) -> {
                    clock.advance(Duration.ofMillis(100));
                    return false;
                };
        var selector =
                new RecordSelector(
                        new RecordFilter(
                                new SearchTerm(slow, slow, null, null),
                                RecordFilter.Scope.VALUE,
                                Map.of()),
                        Decoding.NONE,
                        1024);
        var scans = new ArrayList<PartitionScan>();
        var results = new HashMap<Integer, PartitionData>();
        for (int partition = 0; partition < 3; partition++) {
            var range = new OffsetRange(0, log.endOffset());
            scans.add(new PartitionScan(partition, range, false, Scans.queue(1, 1), 1, 64 * 1024));
            results.put(partition, log.fetch(scans.getLast().nextFetch()));
        }
        var _ =
                Scans.read(
                        scans,
                        results,
                        new BatchReader(selector, clock),
                        new Deadline(clock, deadlineMs));
        return scans.stream().map(scan -> scan.remaining().from()).toList();
    }

    private void appendBatches(int count, int recordsEach) {
        for (int i = 0; i < count; i++) {
            log.append(Compression.NONE, Collections.nCopies(recordsEach, "a"));
        }
    }

    @Test
    void leavesTheOtherPartitionsAfterTheDeadline() {
        appendBatches(4, 1);
        assertThat(search(500)).containsExactly(4L, 1L, 0L);
    }

    @Test
    void readsSeveralBatchesAfterASlowFetch() {
        appendBatches(4, 1);
        assertThat(search(0)).containsExactly(3L, 0L, 0L);
    }

    @Test
    void abandonsBatchThatTakesTooLong() {
        appendBatches(1, 300);
        assertThatThrownBy(() -> search(500))
                .hasMessageEndingWith("takes more than 20 s; start at offset 300 to skip it");
    }
}
