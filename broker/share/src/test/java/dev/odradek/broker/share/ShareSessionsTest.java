package dev.odradek.broker.share;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.share.ShareSessions.Current;
import dev.odradek.broker.share.ShareSessions.Outcome;
import dev.odradek.broker.share.ShareSessions.Rejected;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import dev.odradek.wire.message.ShareFetchResponse.PartitionData;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ShareSessionsTest {
    private final ShareSessions sessions =
            new ShareSessions(1, new ShareFetchMeters(new SimClock()));

    private final ConnectionState connection =
            new TestConnection(new SimTasks(new SimClock(), new Random(1)), ListenerRole.BROKER)
                    .state();

    private static List<PartitionId> partitions(int from, int count) {
        return IntStream.range(from, from + count)
                .mapToObj(partition -> new PartitionId(new Uuid(1, 1), partition))
                .toList();
    }

    private Outcome use(int epoch, List<PartitionId> added) {
        return sessions.use("g", "m", connection, epoch, added, List.of());
    }

    @Test
    void largeSessionsLeaveHeapForSmallOnes() {
        var limited = new ShareSessions(10, 1_000_000, new ShareFetchMeters(new SimClock()));
        ShareSession first =
                requireNonNull(limited.open("g", "first", connection, partitions(0, 3_000)));

        assertThat(limited.open("g", "second", connection, partitions(0, 3_000))).isNull();
        assertThat(limited.use("g", "first", connection, 1, partitions(3_000, 3_000), List.of()))
                .isEqualTo(new Rejected(ErrorCode.SHARE_SESSION_LIMIT_REACHED));
        assertThat(limited.open("g", "small", connection, partitions(0, 10))).isNotNull();

        limited.close(first);
        assertThat(limited.open("g", "second", connection, partitions(0, 3_000))).isNotNull();
    }

    /// @param idleCount the partitions without records, which the session has besides two with a
    ///   backlog
    /// @param servedMax the number of partitions whose records fit into a response
    @ParameterizedTest
    @CsvSource({"0, 1", "0, 2", "8, 1", "8, 2"})
    void partitionsWithBacklogAlternateInBeingReadFirst(int idleCount, int servedMax) {
        sessions.open("g", "m", connection, partitions(0, 2 + idleCount));
        var firstServed = new ArrayList<Integer>();
        for (int epoch = 1; epoch < 8; epoch += 2) {
            var fetch = (Current) use(epoch, List.of());
            var response = new LinkedHashMap<PartitionId, PartitionData>();
            fetch.partitions().stream()
                    .filter(each -> each.partition() < 2)
                    .limit(servedMax)
                    .forEach(each ->
                            response.put(
                                    each,
                                    new PartitionData()
                                            .acquiredRecords(List.of(new AcquiredRecords()))));
            sessions.onReported(fetch.session(), response);
            firstServed.add(response.firstEntry().getKey().partition());
            // The ShareAcknowledge of commitSync().
            use(epoch + 1, List.of());
        }

        assertThat(firstServed).containsExactly(0, 1, 0, 1);
    }

    @Test
    void limitsPartitionsPerSession() {
        List<PartitionId> first = partitions(0, ShareSessions.PARTITIONS_MAX);
        sessions.open("g", "m", connection, first);

        // A client lists partitions of the session again when it acknowledges records.
        assertThat(use(1, first)).isInstanceOf(Current.class);
        assertThat(use(2, partitions(ShareSessions.PARTITIONS_MAX, 1)))
                .isEqualTo(new Rejected(ErrorCode.INVALID_REQUEST));
        assertThat(use(2, List.of())).isInstanceOf(Current.class);
    }
}
