package dev.odradek.broker.fetch;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests the versions of Fetch on both sides of each change in how it names a topic or a follower.
/// The follower is broker 0, whose ID is next to that of a consumer.
class FetchVersionsTest {
    private static final int FOLLOWER = 0;
    private static final List<Integer> REPLICAS = List.of(BROKER, FOLLOWER);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final TaskQueue loop = tasks.queue("loop", 100);
    @AutoClose private final TestLogs logs = TestLogs.inMemory(tasks);
    private final Partition partition = logs.partition(0);
    private final List<Boolean> lookupsById = new ArrayList<>();
    private final FetchService fetches =
            new FetchService(
                    (_, _, _, byTopicId) -> {
                        lookupsById.add(byTopicId);
                        return new PartitionLookup.Found(partition);
                    },
                    ReplicaSelector.LEADER,
                    new ReplicationThrottle(clock, () -> Long.MAX_VALUE),
                    new FetchSessions(10, 100, new Random(1)),
                    new ColdReads(tasks.pool("cold-read", 1), 1, clock),
                    clock,
                    new FetchService.Limits(1_000_000, 300_000, true));

    @BeforeEach
    void append() {
        partition.apply(registration(BROKER, 0, REPLICAS, REPLICAS));
        partition.append(batch("a"), AppendOrigin.CLIENT, true);
    }

    @ParameterizedTest
    @CsvSource({"4, false", "12, false", "13, true", "14, true", "15, true"})
    void fetchOfTheFollowerCommitsItsRecords(short version, boolean isByTopicId) {
        FetchRequest request = request();
        if (version >= 15) {
            request.replicaState().replicaId(FOLLOWER);
        } else {
            request.replicaId(FOLLOWER);
        }

        assertThat(errorOf(request, version)).isEqualTo(ErrorCode.NONE);

        assertThat(partition.log().highWatermark()).isOne();
        assertThat(lookupsById).containsOnly(isByTopicId);
    }

    @Test
    void rejectsOnlyReplicaIdsAndSizesBelowTheValidOnes() {
        short version = 12;

        assertThat(errorOf(request().replicaId(-2), version)).isEqualTo(ErrorCode.NONE);
        assertThat(errorOf(request().replicaId(-3), version)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(errorOf(request().maxBytes(0), version)).isEqualTo(ErrorCode.NONE);
        assertThat(errorOf(request().maxBytes(-1), version)).isEqualTo(ErrorCode.INVALID_REQUEST);
        assertThat(partition.log().highWatermark()).isZero();
    }

    /// Returns a fetch at the log end offset that does not wait.
    private static FetchRequest request() {
        var topic = new FetchRequest.FetchTopic().topic(TOPIC).topicId(TOPIC_ID);
        topic.partitions()
                .add(new FetchRequest.FetchPartition().fetchOffset(1).partitionMaxBytes(999));
        return new FetchRequest().sessionEpoch(-1).topics(List.of(topic));
    }

    private ErrorCode errorOf(FetchRequest request, short version) {
        var responses = new ArrayList<FetchResponse>();
        loop.execute(() ->
                fetches.fetch(
                        request,
                        version,
                        FetchAuthorization.ALLOW_ALL,
                        FetchAdmission.UNLIMITED,
                        null,
                        loop,
                        responses::add));
        tasks.runDue();
        assertThat(responses).hasSize(1);
        return ErrorCode.of(responses.getFirst().errorCode());
    }
}
