package dev.odradek.broker.replica.usage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.replica.usage.TrafficHistory.Sample;
import dev.odradek.broker.replica.usage.UsageReport.Remote;
import dev.odradek.broker.replica.usage.UsageTag.Scope;
import dev.odradek.wire.PrivateTag;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.MalformedMessageException;
import dev.odradek.wire.codec.RawTaggedField;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class UsageTagTest {
    private static final UsageReport.Topics TOPICS =
            new UsageReport.Topics(
                    Map.of("orders", new Rates(1.5, 2.5, 3.5, 0)),
                    Map.of(new TopicPartition("orders", 3), new Remote(1 << 30, 4096)));

    private static UsageReport report(long sampledMs, UsageReport.@Nullable Topics topics) {
        var history = new TrafficHistory(List.of(new Sample(sampledMs, 1, 2, 3, 4)));
        return new UsageReport(5, 6, 7, 8, List.of("/data"), history, topics, Map.of("/data", 9L));
    }

    @Test
    void movesSamplesToTheClockOfTheReceiver() {
        List<RawTaggedField> sent = UsageTag.write(report(900_000, TOPICS), 1_000_000);

        assertThat(UsageTag.read(sent, -5)).isEqualTo(report(-100_005, TOPICS));
    }

    @Test
    void omitsTopicsThatTheReceiverWouldReject() {
        Map<String, Rates> rates =
                IntStream.range(0, 5000)
                        .mapToObj("%0240d"::formatted)
                        .collect(Collectors.toMap(name -> name, _ -> Rates.ZERO));

        List<RawTaggedField> sent =
                UsageTag.write(report(0, new UsageReport.Topics(rates, Map.of())), 0);

        assertThat(UsageTag.read(sent, 0)).isEqualTo(report(0, null));
    }

    @Test
    void ignoresOtherTagsAndAppendedData() {
        var other = List.of(new RawTaggedField(0, new byte[] {1}));
        byte[] data = UsageTag.write(report(0, TOPICS), 0).getFirst().data();

        assertThat(UsageTag.requested(other)).isNull();
        assertThat(UsageTag.requested(field(new byte[0]))).isNull();
        assertThat(UsageTag.requested(UsageTag.request(Scope.TOPICS))).isEqualTo(Scope.TOPICS);
        assertThat(UsageTag.read(other, 0)).isNull();
        assertThat(UsageTag.read(field(Arrays.copyOf(data, data.length + 9)), 0))
                .isEqualTo(report(0, TOPICS));
    }

    @Test
    void rejectsTruncatedReportUnlessAnEarlierReleaseEndsThere() {
        byte[] data = UsageTag.write(report(0, TOPICS), 0).getFirst().data();
        int earlierLength = data.length - (2 + "/data".length() + Long.BYTES);

        for (int length = 0; length < data.length; length++) {
            List<RawTaggedField> truncated = field(Arrays.copyOf(data, length));
            if (length == earlierLength) {
                assertThat(UsageTag.read(truncated, 0))
                        .extracting(UsageReport::topics, UsageReport::reservedBytes)
                        .containsExactly(TOPICS, Map.of());
            } else {
                assertThatThrownBy(() -> UsageTag.read(truncated, 0))
                        .isInstanceOf(MalformedMessageException.class);
            }
        }
    }

    @Test
    void rejectsHistoryThatIsTooLongOrOutOfOrder() {
        var earlier = new Sample(1, 0, 0, 0, 0);
        var later = new Sample(2, 0, 0, 0, 0);
        var future = new Sample(4, 0, 0, 0, 0);

        for (List<Sample> samples :
                List.of(
                        Collections.nCopies(UsageTag.SAMPLES_MAX + 1, earlier),
                        List.of(later, earlier),
                        List.of(future))) {
            var report =
                    new UsageReport(
                            0, 0, 0, 0, List.of(), new TrafficHistory(samples), null, Map.of());
            assertThatThrownBy(() -> UsageTag.read(UsageTag.write(report, 3), 0))
                    .isInstanceOf(MalformedMessageException.class)
                    .hasMessageContaining("traffic sample");
        }
    }

    private static List<RawTaggedField> field(byte[] data) {
        return List.of(PrivateTag.USAGE.field(data));
    }
}
