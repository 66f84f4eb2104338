package dev.odradek.broker.fetch;

import static dev.odradek.broker.fetch.FetchHarness.FOLLOWER;
import static dev.odradek.broker.fetch.FetchHarness.REPLICAS;
import static dev.odradek.broker.fetch.FetchHarness.WAIT_MS;
import static dev.odradek.broker.fetch.FetchHarness.forgetting;
import static dev.odradek.broker.fetch.FetchHarness.partitionOf;
import static dev.odradek.broker.fetch.FetchHarness.pipelined;
import static dev.odradek.broker.fetch.FetchHarness.request;
import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.registration;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.measure.Meter;
import dev.odradek.broker.fetch.PipelineTags.Grant;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.RemoteRead;
import dev.odradek.broker.partition.RemoteWait;
import dev.odradek.broker.partition.Traffic;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Tests that fetches and sessions are notified while they wait, and leave nothing behind.
class FetchWatchTest {
    @AutoClose private final FetchHarness node = new FetchHarness();
    private final Partition partition = node.add();

    enum Kind {
        CONSUMER,
        FOLLOWER,
        SESSION
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUMER, false",
        "CONSUMER, true",
        "FOLLOWER, false",
        "FOLLOWER, true",
        "SESSION, false",
        "SESSION, true"
    })
    void fetchThatHasEndedIsNotWokenAgain(Kind kind, boolean isCanceled) {
        node.fetch(
                switch (kind) {
                    case CONSUMER -> request(0);
                    case FOLLOWER -> request(0).replicaId(FOLLOWER);
                    case SESSION ->
                            request().sessionId(node.openSession(request(0))).sessionEpoch(1);
                });
        if (isCanceled) {
            node.cancel();
        } else {
            node.tasks.runForMs(WAIT_MS);
        }
        assertThat(node.responses).hasSize(1);

        notifyListeners();

        assertThat(node.tasks.runOne()).as("a task was submitted").isFalse();
    }

    @Test
    void abandonedSessionIsNotifiedOnlyOfTheFirstChange() {
        FetchSession session = watchingSession();
        long before = session.changes();

        notifyListeners();
        notifyListeners();

        assertThat(session.changes() - before).isOne();
    }

    @Test
    void sessionIsNotNotifiedOfAPartitionThatItHasForgotten() {
        FetchSession session = watchingSession();
        node.fetch(forgetting(request(), 0).sessionId(session.id()).sessionEpoch(2));

        assertIgnoresPartition(session);
    }

    @Test
    void sessionIsNotNotifiedOfAPartitionThatWasReplaced() {
        FetchSession session = watchingSession();
        node.partitions.set(0, node.add());
        node.fetch(request(0).sessionId(session.id()).sessionEpoch(2));

        assertIgnoresPartition(session);
    }

    @Test
    void idleSessionLearnsOfDeletedRecordsAtOnce() {
        node.append(partition, 10);
        FetchRequest atEnd = request(0);
        partitionOf(atEnd, 0).fetchOffset(1);
        int session = node.openSession(atEnd);
        poll(session, 1);
        poll(session, 2);

        partition.deleteRecordsBefore(1, _ -> {});
        poll(session, 3);

        assertThat(node.returned()).extracting(PartitionData::logStartOffset).containsExactly(1L);
    }

    @Test
    void cancelingAPipelinedRequestCompletesTheNextOne() {
        int session = node.openSession(pipelined(request(0)));
        node.fetch(pipelined(request()).sessionId(session).sessionEpoch(1));
        node.fetch(pipelined(request()).sessionId(session).sessionEpoch(2));
        assertThat(node.responses).isEmpty();

        node.cancel();

        assertThat(node.responses).hasSize(2);
    }

    @Test
    void closingAPipelinedSessionCompletesItsRequests() {
        int session = node.openSession(pipelined(request(0)));
        node.fetch(pipelined(request()).sessionId(session).sessionEpoch(1));
        node.fetch(pipelined(request()).sessionId(session).sessionEpoch(2));

        node.fetches.sessions().remove(session);
        node.tasks.runDue();

        assertThat(node.responses).hasSize(2);
    }

    @Test
    void requestThatIsNotGrantedAnyBytesEndsAfterItsMaximumWait() {
        node.append(partition, 10);
        int session = node.openSession(pipelined(request(0)));
        node.append(partition, 10);
        FetchRequest held = request().replicaId(FOLLOWER).sessionId(session).sessionEpoch(1);
        new Grant(2, 0, 0).addTo(held);

        node.fetch(held);
        node.tasks.runForMs(WAIT_MS - 1);
        assertThat(node.responses).isEmpty();

        node.tasks.runForMs(1);
        assertThat(node.partitionsWithRecords()).isEmpty();
    }

    @Test
    void fetchesAreCountedWhenPartitionsLeaveOrTheSessionCloses() {
        Meter counted = partition.meters().broker().traffic(Traffic.FETCH_REQUESTS);
        FetchSession session = watchingSession();
        long before = counted.count();

        node.fetch(forgetting(request(), 0).maxWaitMs(0).sessionId(session.id()).sessionEpoch(2));
        assertThat(counted.count() - before).isOne();

        node.fetches.sessions().remove(session.id());
        assertThat(counted.count() - before).isEqualTo(3);
    }

    @Test
    void waitForRemoteStorageThatHasEndedDoesNotCountAsExpired() {
        node.addTiered(
                (_, _, _, _, _) -> new RemoteRead.Waiting(new RemoteWait(), 1_000, ErrorCode.NONE));
        node.fetch(request(1));

        node.cancel();
        node.tasks.runForMs(2_000);

        assertThat(node.fetches.meters().remoteExpirations().count()).isZero();
    }

    /// Only a read shows the leader that such a follower has registered again.
    @ParameterizedTest
    @CsvSource({"-1, 4999, 0", "-1, 5000, 1", "0, 5000, 0"})
    void idlePartitionsOfAFollowerWithoutBrokerEpochAreReadEveryFiveSeconds(
            long brokerEpoch, long idleMs, int expectedReads) {
        node.version = 15;
        var follower =
                new FetchRequest.ReplicaState().replicaId(FOLLOWER).replicaEpoch(brokerEpoch);
        int session = node.openSession(request(0).replicaState(follower));
        FetchRequest poll = request().replicaState(follower).maxWaitMs(0).sessionId(session);
        node.fetch(poll.sessionEpoch(1));
        var reads = new AtomicInteger();
        node.lookup =
                (_, _, _, _) -> {
                    reads.incrementAndGet();
                    return new PartitionLookup.Found(partition);
                };

        node.tasks.runForMs(idleMs);
        node.fetch(poll.sessionEpoch(2));

        assertThat(reads).hasValue(expectedReads);
    }

    /// Returns a session that watches two partitions, and has no request.
    private FetchSession watchingSession() {
        node.add();
        int id = node.openSession(request(0, 1));
        poll(id, 1);
        return requireNonNull(node.fetches.sessions().get(id));
    }

    private void poll(int session, int epoch) {
        node.fetch(request().maxWaitMs(0).sessionId(session).sessionEpoch(epoch));
    }

    private void assertIgnoresPartition(FetchSession session) {
        long before = session.changes();
        notifyListeners();
        assertThat(session.changes()).isEqualTo(before);
    }

    private void notifyListeners() {
        partition.apply(registration(BROKER, 0, REPLICAS, List.of(BROKER)));
    }
}
