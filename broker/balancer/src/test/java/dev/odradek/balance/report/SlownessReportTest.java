package dev.odradek.balance.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.balance.report.SlownessReport.Flush;
import dev.odradek.balance.report.SlownessReport.StalledDirectory;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.Uuid;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class SlownessReportTest {
    private static final PartitionId PARTITION = new PartitionId(new Uuid(3, 4), 70_000);
    private static final SlownessReport REPORT =
            new SlownessReport(
                    new TreeMap<>(Map.of(0, 0, Integer.MAX_VALUE, 5_000)),
                    new Flush("/data/1", 250),
                    true,
                    List.of(new StalledDirectory("/data/2", new Uuid(1, 2), 3_000)),
                    List.of(PARTITION));

    @Test
    void readsWhatWasWrittenAndIgnoresAppendedData() {
        byte[] bytes = REPORT.toBytes();

        assertThat(SlownessReport.read(bytes)).isEqualTo(REPORT);
        assertThat(SlownessReport.read(Arrays.copyOf(bytes, bytes.length + 9))).isEqualTo(REPORT);
    }

    @Test
    void rejectsEveryTruncation() {
        byte[] bytes = REPORT.toBytes();
        for (int size = 0; size < bytes.length; size++) {
            byte[] truncated = Arrays.copyOf(bytes, size);
            assertThatThrownBy(() -> SlownessReport.read(truncated))
                    .isInstanceOf(MalformedMessageException.class);
        }
    }

    @Test
    void rejectsTooManyPartitions() {
        var leaders = Collections.nCopies(SlownessReport.LEADERS_MAX + 1, PARTITION);
        byte[] bytes =
                new SlownessReport(new TreeMap<>(), null, false, List.of(), leaders).toBytes();

        assertThatThrownBy(() -> SlownessReport.read(bytes))
                .isInstanceOf(MalformedMessageException.class)
                .hasMessageContaining("above 2000");
    }
}
