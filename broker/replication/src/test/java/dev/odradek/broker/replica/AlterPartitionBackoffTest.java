package dev.odradek.broker.replica;

import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.replica.ScriptedFollower.error;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.AlterPartitionResponse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests when an [AlterPartitionSender] sends its next request.
class AlterPartitionBackoffTest {
    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final Queue<Consumer<AlterPartitionResponse>> inFlight = new ArrayDeque<>();
    private final List<String> results = new ArrayList<>();
    private final AlterPartitionSender sender =
            new AlterPartitionSender(
                    1,
                    () -> 7,
                    tasks.queue("replication", 100),
                    (_, onResponse) -> inFlight.add(onResponse));

    @ParameterizedTest
    @CsvSource({"NONE, 0", "INVALID_UPDATE_VERSION, 50"})
    void nextProposalWaitsOnlyAfterAnError(ErrorCode error, long backoffMs) {
        propose(0, "first");
        propose(1, "second");

        assertThat(msUntilRequestAfter(result(0, error))).isEqualTo(backoffMs);
        assertThat(results).containsExactly("first: " + error);
    }

    @Test
    void proposalWithoutAResultIsRepeatedAfterABackoff() {
        propose(0, "first");

        assertThat(msUntilRequestAfter(result(9, ErrorCode.NONE))).isEqualTo(50);
        assertThat(results).isEmpty();
    }

    @Test
    void backoffGrowsWhileRequestsFailAndEndsWithASuccess() {
        propose(0, "first");
        AlterPartitionResponse failed =
                result(0, ErrorCode.NONE).errorCode(ErrorCode.NOT_CONTROLLER.code());

        assertThat(msUntilRequestAfter(failed)).isEqualTo(50);
        assertThat(msUntilRequestAfter(failed)).isEqualTo(100);
        assertThat(results).isEmpty();

        propose(1, "second");
        assertThat(msUntilRequestAfter(result(0, ErrorCode.NONE))).isZero();
        assertThat(msUntilRequestAfter(failed)).isEqualTo(50);
    }

    @Test
    void laterProposalForTheSamePartitionEpochReplacesAnUnsentOne() {
        propose(0, "first");
        propose(1, "replaced");
        propose(1, "latest");
        msUntilRequestAfter(result(0, ErrorCode.NONE));

        inFlight.remove().accept(result(1, ErrorCode.NONE));
        tasks.runDue();

        assertThat(results).containsExactly("first: NONE", "latest: NONE");
    }

    private void propose(int partition, String name) {
        sender.propose(
                new Proposal(TOPIC_ID, partition, 0, 0, List.of(), false),
                result -> results.add(name + ": " + result.error()));
        tasks.runDue();
    }

    private static AlterPartitionResponse result(int partition, ErrorCode error) {
        var topic = new AlterPartitionResponse.TopicData().topicId(TOPIC_ID);
        topic.partitions()
                .add(
                        new AlterPartitionResponse.PartitionData()
                                .partitionIndex(partition)
                                .errorCode(error.code()));
        return new AlterPartitionResponse().topics(List.of(topic));
    }

    private long msUntilRequestAfter(AlterPartitionResponse response) {
        long startMs = clock.monotonicMs();
        inFlight.remove().accept(response);
        assertThat(tasks.runUntil(() -> !inFlight.isEmpty(), 5_000)).isTrue();
        return clock.monotonicMs() - startMs;
    }
}
