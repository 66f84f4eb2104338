package dev.odradek.broker.partition;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.TOPIC_ID;
import static dev.odradek.broker.partition.TestLogs.batch;
import static dev.odradek.broker.partition.TestLogs.registration;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.partition.IsrProposals.Member;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.log.AppendOutcome;
import dev.odradek.log.LogConfig;
import dev.odradek.log.ReplicaConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests how a leader tracks follower fetches, the ISR and the high watermark.
@SuppressWarnings("NullAway.Init") // initialized in open()
class FollowersTest {
    private static final long LAG_MS = 30_000;
    private static final List<Integer> ALL = List.of(BROKER, 2, 3);

    private TestLogs logs;
    private Partition partition;
    private long nowMs = 1_000_000;
    private final Map<Integer, Long> epochs = new HashMap<>(Map.of(BROKER, 10L, 2, 20L, 3, 30L));
    private final Set<Integer> fenced = new HashSet<>();
    private final List<Proposal> proposals = new ArrayList<>();
    private final List<Consumer<Result>> callbacks = new ArrayList<>();

    private final BrokerStates brokers =
            new BrokerStates() {
                @Override
                public boolean isEligible(int brokerId) {
                    return isAlive(brokerId);
                }

                @Override
                public boolean isAlive(int brokerId) {
                    return epochs.containsKey(brokerId) && !fenced.contains(brokerId);
                }

                @Override
                public long epoch(int brokerId) {
                    return epochs.getOrDefault(brokerId, UNKNOWN_EPOCH);
                }
            };

    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return nowMs;
                }

                @Override
                public long nanoTime() {
                    return nowMs * 1_000_000;
                }
            };

    @BeforeEach
    void open(@TempDir Path path) {
        logs = new TestLogs(path);
        partition = partition(0, LogConfig.defaults());
    }

    private BrokerMeters meters;

    private Partition partition(int index, LogConfig config) {
        var log = logs.logs.create(new TopicPartition("replicated", index), TOPIC_ID, config);
        var context =
                new ReplicaContext(
                        BROKER,
                        clock,
                        brokers,
                        (proposal, callback) -> {
                            proposals.add(proposal);
                            callbacks.add(callback);
                        },
                        () -> LAG_MS,
                        StandaloneBroker.noDelays(clock),
                        new BrokerMeters(clock),
                        RemoteTier.NONE);
        meters = context.meters();
        return new Partition(context, log);
    }

    @AfterEach
    void close() {
        logs.close();
    }

    private void append() {
        assertThat(partition.append(batch("a"), AppendOrigin.CLIENT, false))
                .isInstanceOf(AppendOutcome.Appended.class);
    }

    private ErrorCode fetch(int replica, long offset) {
        return fetch(replica, offset, epochs.getOrDefault(replica, -1L));
    }

    private ErrorCode fetch(int replica, long offset, long brokerEpoch) {
        int leaderEpoch = partition.leadership().epoch();
        return partition.onFollowerFetch(
                new FollowerFetch(replica, brokerEpoch, leaderEpoch, offset, 0, offset));
    }

    private long highWatermark() {
        return partition.log().highWatermark();
    }

    private static PartitionRegistration state(int partitionEpoch, List<Integer> isr) {
        return new PartitionRegistration(
                ALL,
                List.of(),
                isr,
                List.of(),
                List.of(),
                BROKER,
                LeaderRecoveryState.RECOVERED,
                0,
                partitionEpoch,
                List.of(),
                List.of());
    }

    private void acceptProposal(int partitionEpoch, Integer... isr) {
        callbacks.removeFirst().accept(new Result(ErrorCode.NONE, 0, partitionEpoch, List.of(isr)));
    }

    private static List<Integer> ids(Proposal proposal) {
        return proposal.isr().stream().map(Member::brokerId).toList();
    }

    private Leadership.Leading leading() {
        return (Leadership.Leading) partition.leadership();
    }

    @Test
    void commitsRecordsReplicatedToEntireIsr() {
        partition.apply(state(0, ALL));
        append();
        append();
        assertThat(highWatermark()).isZero();

        assertThat(fetch(2, 2)).isEqualTo(ErrorCode.NONE);
        assertThat(highWatermark()).isZero();
        assertThat(fetch(3, 1)).isEqualTo(ErrorCode.NONE);
        assertThat(highWatermark()).isEqualTo(1);
        fetch(3, 2);
        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void followerThatMissedADeletionJoinsOnlyWithTheNewLogStart() {
        partition.apply(state(0, List.of(BROKER)));
        append();
        partition.deleteRecordsBefore(1, _ -> {});

        fetch(2, 1);
        assertThat(leading().maximalIsr()).containsExactly(BROKER);

        partition.onFollowerFetch(new FollowerFetch(2, 20, 0, 1, 1, 1));
        assertThat(leading().maximalIsr()).containsExactly(BROKER, 2);
    }

    @Test
    void followerThatNeverReportsTheLogStartJoinsLater() {
        partition.apply(state(0, List.of(BROKER)));
        append();
        partition.deleteRecordsBefore(1, _ -> {});
        fetch(2, 1);

        nowMs += 10_000;
        partition.checkFollowers();

        assertThat(leading().maximalIsr()).containsExactly(BROKER, 2);
    }

    @Test
    void countsIsrExpandsShrinksAndFailedUpdates() {
        partition.apply(state(0, List.of(BROKER, 2)));
        fetch(3, 0);
        callbacks.removeFirst().accept(failed(ErrorCode.INELIGIBLE_REPLICA));
        assertThat(meters.failedIsrUpdates().count()).isEqualTo(1);

        fetch(3, 0);
        acceptProposal(1, BROKER, 2, 3);
        nowMs += 2 * LAG_MS;
        append();
        nowMs += 2 * LAG_MS;
        partition.checkFollowers();
        acceptProposal(2, BROKER);

        assertThat(meters.isrExpands().count()).isEqualTo(1);
        assertThat(meters.isrShrinks().count()).isEqualTo(1);
        assertThat(meters.failedIsrUpdates().count()).isEqualTo(1);
    }

    @Test
    void rejectsFetchFromNonReplica() {
        partition.apply(state(0, List.of(BROKER, 2)));
        append();

        assertThat(fetch(77, 1)).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);
        assertThat(partition.onFollowerFetch(new FollowerFetch(77, -1, -1, 1, 0, 1)))
                .isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(fetch(BROKER, 1)).isEqualTo(ErrorCode.UNKNOWN_LEADER_EPOCH);

        assertThat(highWatermark()).isZero();
    }

    @Test
    void rejectsStaleBrokerEpoch() {
        partition.apply(state(0, List.of(BROKER, 2)));
        append();

        assertThat(fetch(2, 1, 19)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);

        assertThat(highWatermark()).isZero();
    }

    @Test
    void rejectsDelayedFetchOfPreviousProcessBeforeMetadataShowsRestart() {
        partition.apply(state(0, List.of(BROKER)));

        assertThat(fetch(2, 0, 21)).isEqualTo(ErrorCode.NONE);
        assertThat(fetch(2, 0, 20)).isEqualTo(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    /// Fetches have no broker epoch before Kafka 3.5.
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void restartedFollowerDoesNotJoinIsrOnFetchOfItsPreviousProcess(boolean sendsEpoch) {
        partition.apply(state(0, List.of(BROKER, 2)));
        append();
        fetch(2, 1, sendsEpoch ? 20 : -1);
        partition.apply(state(1, List.of(BROKER)));

        // Broker 2 returns with an empty disk.
        epochs.put(2, 21L);
        partition.checkFollowers();
        fetch(2, 0, sendsEpoch ? 21 : -1);
        assertThat(proposals).isEmpty();

        fetch(2, 1, sendsEpoch ? 21 : -1);
        assertThat(ids(proposals.getFirst())).containsExactly(BROKER, 2);
    }

    @Test
    void caughtUpFollowerJoinsMaximalIsrWhenProposed() {
        partition.apply(state(0, List.of(BROKER, 2)));
        append();
        fetch(2, 1);
        assertThat(highWatermark()).isEqualTo(1);
        fetch(3, 0);
        assertThat(proposals).isEmpty();

        fetch(3, 1);
        assertThat(proposals).hasSize(1);
        assertThat(proposals.getFirst().isr())
                .containsExactly(new Member(BROKER, 10), new Member(2, 20), new Member(3, 30));
        assertThat(leading().isr()).containsExactly(BROKER, 2);
        assertThat(leading().maximalIsr()).containsExactly(BROKER, 2, 3);

        append();
        fetch(2, 2);
        nowMs += 2 * LAG_MS;
        partition.checkFollowers();
        assertThat(highWatermark()).isEqualTo(1);
        acceptProposal(1, BROKER, 2, 3);
        assertThat(highWatermark()).isEqualTo(1);
        fetch(3, 2);
        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void followerJoinsIsrOnlyAfterReachingEpochStartOffset() {
        partition.apply(state(0, ALL));
        append();
        append();
        // A new leader epoch begins with a high watermark of 0.
        partition.apply(registration(BROKER, 1, ALL, List.of(BROKER, 2)));

        fetch(3, 1);
        assertThat(proposals).isEmpty();
        fetch(3, 2);
        assertThat(proposals).hasSize(1);
    }

    @Test
    void fencedFollowerNeitherJoinsIsrNorBlocksCommit() {
        partition.apply(state(0, List.of(BROKER, 2)));
        fenced.add(3);
        append();
        fetch(3, 0);
        fetch(2, 1);
        assertThat(highWatermark()).isEqualTo(1);
        fetch(3, 1);
        assertThat(proposals).isEmpty();

        fenced.clear();
        partition.checkFollowers();

        assertThat(proposals).hasSize(1);
    }

    @Test
    void laggingFollowerBlocksCommitUntilControllerShrinksIsr() {
        partition.apply(state(0, ALL));
        append();
        fetch(2, 1);
        fetch(3, 1);
        nowMs += 10 * LAG_MS;
        append();
        fetch(2, 2);
        partition.checkFollowers();
        assertThat(proposals).as("broker 3 was caught up until the last append").isEmpty();

        nowMs += LAG_MS + 1;
        partition.checkFollowers();
        assertThat(ids(proposals.getFirst())).containsExactly(BROKER, 2);
        assertThat(highWatermark()).isEqualTo(1);

        acceptProposal(1, BROKER, 2);
        partition.apply(state(1, List.of(BROKER, 2)));
        assertThat(highWatermark()).isEqualTo(2);
    }

    @Test
    void removedFollowerBlocksCommitUntilMetadataConfirmsMinIsr() {
        partition.apply(state(0, ALL));
        nowMs += LAG_MS + 1;
        append();
        fetch(2, 1);
        nowMs += LAG_MS + 1;
        append();
        fetch(2, 2);
        partition.checkFollowers();
        acceptProposal(1, BROKER, 2);
        assertThat(highWatermark()).isZero();

        // The minimum was raised before the controller removed broker 3, so broker 3 can still be
        // elected.
        partition.reconfigure(LogConfig.defaults().with(new ReplicaConfig(3, false)));
        partition.apply(state(1, List.of(BROKER, 2)));

        assertThat(highWatermark()).isZero();
    }

    /// Broker 3 was in the ELR while the ISR was below the minimum. Adding broker 2 satisfies only
    /// the old minimum.
    @Test
    void eligibleReplicaBlocksCommitUntilMetadataConfirmsMinIsr() {
        partition.reconfigure(LogConfig.defaults().with(new ReplicaConfig(2, false)));
        partition.apply(state(0, List.of(BROKER)));
        append();
        fetch(2, 1);
        acceptProposal(1, BROKER, 2);
        assertThat(highWatermark()).isZero();

        partition.reconfigure(LogConfig.defaults().with(new ReplicaConfig(3, false)));
        partition.apply(state(1, List.of(BROKER, 2)));

        assertThat(highWatermark()).isZero();
    }

    @Test
    void commitsImmediatelyWhenControllerRemovesFencedFollower() {
        partition.apply(state(0, ALL));
        append();
        fetch(2, 1);
        List<ErrorCode> results = new ArrayList<>();
        partition.whenCommitted(1, results::add);

        fenced.add(3);
        partition.apply(state(1, List.of(BROKER, 2)));

        assertThat(results).containsExactly(ErrorCode.NONE);
    }

    @Test
    void metadataOfEarlierIsrChangeKeepsLaterProposalPending() {
        partition.apply(state(0, List.of(BROKER)));
        fetch(2, 0);
        append();
        assertThat(highWatermark()).isZero();
        fetch(3, 1);
        acceptProposal(1, BROKER, 2);
        assertThat(ids(proposals.getLast())).containsExactly(BROKER, 2, 3);

        partition.apply(state(0, List.of(BROKER)));
        partition.apply(state(1, List.of(BROKER, 2)));

        assertThat(leading().maximalIsr()).containsExactly(BROKER, 2, 3);
    }

    @Test
    void ineligibleReplicaLeavesMaximalIsr() {
        partition.apply(state(0, List.of(BROKER)));
        fetch(2, 0);
        append();
        fenced.add(2);
        assertThat(highWatermark()).isZero();

        callbacks.removeFirst().accept(failed(ErrorCode.INELIGIBLE_REPLICA));

        assertThat(leading().maximalIsr()).containsExactly(BROKER);
        assertThat(highWatermark()).isEqualTo(1);
        assertThat(proposals).hasSize(1);
    }

    @Test
    void retriesProposalLaterAfterInconclusiveResponse() {
        partition.apply(state(0, List.of(BROKER)));
        fetch(2, 0);
        callbacks.removeFirst().accept(failed(ErrorCode.INVALID_UPDATE_VERSION));
        fetch(3, 0);
        assertThat(proposals).hasSize(1);
        assertThat(leading().maximalIsr()).containsExactly(BROKER, 2);

        partition.checkFollowers();
        assertThat(proposals).hasSize(2);
        assertThat(proposals.getLast()).isEqualTo(proposals.getFirst());

        partition.apply(state(1, List.of(BROKER, 2)));
        callbacks.removeFirst().accept(new Result(ErrorCode.NONE, 0, 1, List.of(BROKER, 2)));
        fetch(3, 0);
        assertThat(ids(proposals.getLast())).containsExactly(BROKER, 2, 3);
    }

    @Test
    void retriesProposalAfterUnexpectedError() {
        partition.apply(state(0, List.of(BROKER)));
        fetch(2, 0);

        callbacks.removeFirst().accept(failed(ErrorCode.UNKNOWN_SERVER_ERROR));

        assertThat(proposals).hasSize(2);
    }

    @Test
    void doesNotCommitBelowMinIsrEvenIfReplicated() {
        partition = partition(1, LogConfig.defaults().with(new ReplicaConfig(2, false)));
        partition.apply(state(0, List.of(BROKER)));
        fenced.addAll(List.of(2, 3));
        append();
        fetch(2, 1);
        assertThat(highWatermark()).isZero();

        partition.apply(state(1, List.of(BROKER, 2)));
        assertThat(highWatermark()).isEqualTo(1);
    }

    @Test
    void deleteRecordsCompletesWhenAllLiveReplicasHaveDeleted() {
        partition.apply(state(0, ALL));
        append();
        fetch(2, 1);
        fetch(3, 1);
        var result = new CompletableFuture<ErrorCode>();
        assertThat(partition.deleteRecordsBefore(1, result::complete)).isEqualTo(ErrorCode.NONE);
        assertThat(result).isNotDone();

        fenced.add(3);
        partition.onFollowerFetch(new FollowerFetch(2, 20, 0, 1, 1, 1));

        assertThat(result.join()).isEqualTo(ErrorCode.NONE);
        assertThat(partition.lowWatermark()).isEqualTo(1);
    }

    /// Returns a reassignment that replaces this broker by broker 2.
    private static PartitionRegistration leaving(List<Integer> isr, List<Integer> adding) {
        return leaving(0, isr, adding, List.of());
    }

    private static PartitionRegistration leaving(
            int partitionEpoch, List<Integer> isr, List<Integer> adding, List<Integer> elr) {
        return new PartitionRegistration(
                List.of(2, BROKER),
                List.of(),
                isr,
                List.of(BROKER),
                adding,
                BROKER,
                LeaderRecoveryState.RECOVERED,
                0,
                partitionEpoch,
                elr,
                List.of());
    }

    @Test
    void onlyReplicaCommitsWhileItIsCopied() {
        partition.reconfigure(LogConfig.defaults().with(new ReplicaConfig(2, false)));
        partition.apply(leaving(List.of(BROKER), List.of(2)));

        assertThat(partition.append(batch("a"), AppendOrigin.CLIENT, true))
                .isInstanceOf(AppendOutcome.Appended.class);
        assertThat(highWatermark()).isEqualTo(1);
    }

    @Test
    void commitsNothingWithoutAddedReplicaInElr() {
        partition.reconfigure(LogConfig.defaults().with(new ReplicaConfig(2, false)));
        partition.apply(leaving(List.of(BROKER, 2), List.of(2)));
        append();
        partition.apply(leaving(1, List.of(BROKER), List.of(2), List.of(2)));

        assertThat(highWatermark()).isZero();
    }

    /// Appends a record with `acks=1`, and returns the list that receives the response.
    private List<ErrorCode> produce() {
        append();
        var response = new ArrayList<ErrorCode>();
        if (!partition.whenAccepted(
                partition.log().logEndOffset(), leading().epoch(), response::add)) {
            response.add(ErrorCode.NONE);
        }
        return response;
    }

    @Test
    void admitsSuccessorOnlyWithAllAcknowledgedRecords() {
        partition.apply(leaving(List.of(BROKER), List.of(2)));
        produce();
        fetch(2, 0);
        produce();
        fetch(2, 1);
        produce();
        fetch(2, 2);
        assertThat(produce()).containsExactly(ErrorCode.NONE);
        fetch(2, 3);
        var replicated = produce();
        var unreplicated = produce();
        assertThat(proposals).isEmpty();
        assertThat(replicated).isEmpty();

        fetch(2, 5);
        assertThat(proposals).singleElement().matches(Proposal::handsOver);
        assertThat(replicated).containsExactly(ErrorCode.NONE);

        callbacks.removeFirst().accept(failed(ErrorCode.NEW_LEADER_ELECTED));
        assertThat(produce()).isEmpty();
        partition.close(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        assertThat(unreplicated).containsExactly(ErrorCode.NOT_LEADER_OR_FOLLOWER);
    }

    @Test
    void offersHandoverOnceAndResumesIfControllerDeclines() {
        partition.apply(leaving(List.of(BROKER, 2), List.of()));
        var held = produce();
        assertThat(held).isEmpty();

        acceptProposal(0, BROKER, 2);
        assertThat(held).containsExactly(ErrorCode.NONE);
        fetch(2, 1);
        assertThat(proposals).singleElement().matches(Proposal::handsOver);
    }

    @Test
    void resumesAcknowledgingIfSuccessorIsFenced() {
        partition.apply(leaving(List.of(BROKER), List.of(2)));
        fetch(2, 0);
        var held = produce();
        assertThat(held).isEmpty();

        fenced.add(2);
        callbacks.removeFirst().accept(failed(ErrorCode.INELIGIBLE_REPLICA));
        assertThat(held).containsExactly(ErrorCode.NONE);
    }

    @Test
    void stalledFollowerDelaysHandoverButNoProducer() {
        partition.apply(state(0, ALL));
        produce();
        partition.requestHandover(false);
        fetch(2, 1);
        assertThat(produce()).containsExactly(ErrorCode.NONE);
        fetch(2, 2);
        assertThat(proposals).isEmpty();

        fetch(3, 2);
        assertThat(proposals).singleElement().matches(Proposal::handsOver);
    }

    @Test
    void isReadyForShutdownWhenIsrHasAllAcknowledgedRecords() {
        partition.apply(state(0, ALL));
        produce();
        partition.prepareShutdown();
        fetch(2, 1);
        assertThat(partition.isReadyForHandover()).isFalse();

        fetch(3, 1);
        assertThat(produce()).isEmpty();
        assertThat(partition.isReadyForHandover()).isTrue();
        assertThat(proposals).isEmpty();
    }

    private void startHandover(String reason) {
        switch (reason) {
            case "shutdown" -> partition.prepareShutdown();
            case "resignation" -> partition.prepareResignation(true);
            default -> partition.requestHandover(reason.equals("urgent election"));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "resignation", "election", "urgent election"})
    void holdOutlastsNewEpochOfSameLeader(String reason) {
        partition.apply(state(0, ALL));
        startHandover(reason);
        var held = produce();

        partition.apply(registration(BROKER, 1, List.of(BROKER, 2), List.of(BROKER, 2)));
        fetch(2, 0);
        assertThat(held).isEmpty();
        assertThat(produce()).isEmpty();

        fetch(2, 1);
        assertThat(held).containsExactly(ErrorCode.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "resignation", "urgent election"})
    void urgentHandoverHoldsAtOnceAlsoForJoiningFollower(String reason) {
        partition.apply(state(0, List.of(BROKER, 2)));
        fetch(3, 0);
        produce();

        startHandover(reason);
        var held = produce();
        fetch(2, 2);
        assertThat(held).isEmpty();

        fetch(3, 2);
        assertThat(held).containsExactly(ErrorCode.NONE);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "resignation", "election", "urgent election"})
    void onlyShutdownHoldsInLaterLeadership(String reason) {
        partition.apply(state(0, ALL));
        startHandover(reason);
        produce();

        partition.apply(registration(2, 1, ALL, ALL));
        partition.apply(registration(BROKER, 2, ALL, ALL));

        assertThat(produce()).hasSize(reason.equals("shutdown") ? 0 : 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "resignation", "urgent election"})
    void declinedElectionEndsOnlyItsOwnHold(String reason) {
        partition.apply(state(0, ALL));
        partition.requestHandover(false);
        startHandover(reason);
        var held = produce();

        acceptProposal(0, BROKER, 2, 3);

        assertThat(held).hasSize(reason.equals("urgent election") ? 1 : 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"shutdown", "resignation", "election", "urgent election"})
    void leaderThatBecomesOnlyReplicaAcknowledgesAtOnce(String reason) {
        partition.apply(state(0, ALL));
        startHandover(reason);
        var held = produce();

        partition.apply(registration(BROKER, 1, List.of(BROKER), List.of(BROKER)));

        assertThat(held).containsExactly(ErrorCode.NONE);
        assertThat(produce()).containsExactly(ErrorCode.NONE);
    }

    @Test
    void partitionCreatedDuringShutdownHolds() {
        var partitions = new Partitions();
        partitions.prepareShutdown();

        partitions.add(partition);
        partition.apply(state(0, ALL));

        assertThat(produce()).isEmpty();
    }

    private static Result failed(ErrorCode error) {
        return new Result(error, -1, -1, List.of());
    }
}
