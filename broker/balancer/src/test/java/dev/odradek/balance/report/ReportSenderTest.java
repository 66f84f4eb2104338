package dev.odradek.balance.report;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.ReplicaLoad;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReportSenderTest {
    private static final int BROKER = 1;

    private final ReportSender sender = new ReportSender(new AtomicLong()::incrementAndGet);

    @BeforeEach
    void requestReports() {
        acknowledge(LoadReport.NONE);
    }

    private boolean acknowledge(long number) {
        return sender.onResponse(new TreeMap<>(Map.of(BROKER, number)));
    }

    /// Each replica has a topic of its own, which takes the most space.
    private static ReplicaReport replica(int topic, long sizeBytes, long bytesPerSecond) {
        return new ReplicaReport(
                new PartitionId(new Uuid(1, topic), 0),
                ReplicaRole.LEADER,
                new ReplicaLoad(sizeBytes, bytesPerSecond, bytesPerSecond));
    }

    private void sample(List<ReplicaReport> replicas) {
        sender.onSample(BROKER, new LoadSample(new TreeMap<>(), ReplicaTable.EMPTY.with(replicas)));
    }

    private List<LoadReport> pending() {
        return LoadField.readRequest(sender.requestField());
    }

    private List<LoadReport> deliverAll() {
        var reports = new ArrayList<LoadReport>();
        while (!pending().isEmpty()) {
            reports.add(pending().getFirst());
            acknowledge(reports.getLast().number());
        }
        return reports;
    }

    private static List<ReplicaReport> manyReplicas(long baseBytes) {
        return IntStream.range(0, 30_000)
                .mapToObj(i -> replica(i, baseBytes + i, 1_000_000))
                .toList();
    }

    @Test
    void sendsThirtyThousandReplicasInSixteenReportsLargestFirst() {
        sample(manyReplicas(1L << 30));

        List<LoadReport> reports = deliverAll();

        assertThat(reports).hasSizeLessThanOrEqualTo(16);
        assertThat(reports.stream().mapToInt(each -> each.replicas().size()).sum())
                .isEqualTo(30_000);
        assertThat(reports.stream().map(each -> each.replicas().getFirst().load().sizeBytes()))
                .isSortedAccordingTo(Comparator.reverseOrder());
        assertThat(reports.removeLast().endsSample()).isTrue();
        assertThat(reports).noneMatch(LoadReport::endsSample);
    }

    @Test
    void requestsEarlyHeartbeatsOnlyForControllersFirstSample() {
        sample(manyReplicas(1 << 20));
        assertThat(acknowledge(pending().getFirst().number())).isTrue();
        deliverAll();

        sample(manyReplicas(1 << 30));
        assertThat(acknowledge(pending().getFirst().number())).isFalse();

        assertThat(acknowledge(LoadReport.NONE)).as("a new controller").isTrue();
    }

    @Test
    void completesSampleBeforeSendingNewerOne() {
        sample(manyReplicas(1 << 20));
        acknowledge(pending().getFirst().number());
        sample(manyReplicas(1 << 30));

        assertThat(
                        deliverAll().stream()
                                .filter(LoadReport::endsSample)
                                .map(each -> each.replicas().getFirst().load().sizeBytes())
                                .map(Long::highestOneBit))
                .containsExactly(1L << 20, 1L << 30);
    }

    @Test
    void sendsOnlyChangesAboveTolerance() {
        sample(
                List.of(
                        replica(1, 1_000, 100),
                        replica(2, 1_000, 100),
                        replica(3, 1_000, 100),
                        replica(4, 0, 0)));
        deliverAll();

        sample(List.of(replica(1, 1_009, 102), replica(2, 1_011, 100), replica(3, 1_000, 96)));
        assertThat(deliverAll().getFirst().replicas())
                .containsExactly(
                        replica(2, 1_011, 100),
                        replica(3, 1_000, 96),
                        ReplicaReport.removed(replica(4, 0, 0).partition()));

        // Small changes add up.
        sample(List.of(replica(1, 1_018, 102), replica(2, 1_011, 100), replica(3, 1_000, 96)));
        assertThat(deliverAll().getFirst().replicas()).containsExactly(replica(1, 1_018, 102));
    }

    @Test
    void repeatsUnacknowledgedReportWithoutEarlyHeartbeat() {
        sample(List.of(replica(1, 1, 1)));
        List<LoadReport> first = pending();
        sample(List.of());

        assertThat(acknowledge(LoadReport.NONE)).isFalse();
        assertThat(pending()).isEqualTo(first);
    }

    @Test
    void replacesReportThatAgedDuringAnOutage() {
        sample(List.of(replica(1, 1, 1), replica(2, 1, 1)));
        deliverAll();
        sample(List.of(replica(1, 100, 1), replica(2, 1, 1)));
        assertThat(pending().getFirst().replicas()).containsExactly(replica(1, 100, 1));

        sample(List.of(replica(1, 200, 1), replica(2, 1, 1)));
        sample(List.of(replica(1, 300, 1), replica(2, 1, 1)));

        assertThat(pending().getFirst().replicas())
                .containsExactly(replica(1, 300, 1), replica(2, 1, 1));
    }

    @Test
    void withholdsOldSampleFromNewControllerAfterFailedMeasurement() {
        sample(List.of(replica(1, 1, 1)));
        deliverAll();
        sender.onSample(BROKER, null);

        acknowledge(LoadReport.NONE);

        assertThat(pending()).isEmpty();
    }

    @Test
    void omitsDirectoriesThatWouldFillReport() {
        var directories = new TreeMap<Uuid, DirectoryLoad>();
        IntStream.range(0, 300)
                .forEach(i ->
                        directories.put(
                                new Uuid(1, i), new DirectoryLoad("d".repeat(250), 1, 1, 0)));
        sender.onSample(
                BROKER,
                new LoadSample(directories, ReplicaTable.EMPTY.with(List.of(replica(1, 1, 1)))));

        LoadReport report = deliverAll().getFirst();

        assertThat(report.directories()).isEmpty();
        assertThat(report.replicas()).hasSize(1);
    }
}
