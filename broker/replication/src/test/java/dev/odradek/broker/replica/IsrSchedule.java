package dev.odradek.broker.replica;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.BrokerStates;
import dev.odradek.broker.partition.FollowerFetch;
import dev.odradek.broker.partition.IsrProposals.Member;
import dev.odradek.broker.partition.IsrProposals.Proposal;
import dev.odradek.broker.partition.IsrProposals.Result;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.ReplicaContext;
import dev.odradek.broker.partition.StandaloneBroker;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.log.LogConfig;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.metadata.LeaderRecoveryState;
import dev.odradek.metadata.PartitionRegistration;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.message.AlterPartitionRequest;
import dev.odradek.wire.message.AlterPartitionResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// Runs one leader against a modeled controller and two modeled followers that fetch, lag, crash,
/// lose records and register again in random order. A follower may be from before Kafka 3.5, whose
/// fetches have no broker epoch. Proposals reach the [AlterPartitionSender] in any order, as if the
/// threads that submit them were descheduled.
final class IsrSchedule {
    /// A follower that the leader proposes for the ISR has all committed records, unless the
    /// proposal has an outdated broker epoch, which the controller rejects.
    static final NamedInvariant ISR_CANDIDATE_COMPLETE = NamedInvariant.of("IsrCandidateComplete");

    /// Once no more faults occur, all followers join the ISR.
    static final NamedInvariant ISR_RECOVERS = NamedInvariant.of("IsrRecovers");

    private static final int STEPS = 300;
    private static final int RECOVERY_ROUNDS_MAX = 100;
    private static final long LAG_MS = 10_000;
    private static final List<Integer> REPLICAS = List.of(TestLogs.BROKER, 2, 3);

    private static final class Broker {
        final int id;
        final boolean sendsEpoch;
        long epoch = 1;
        boolean isRunning = true;
        long endOffset;

        Broker(int id, boolean sendsEpoch) {
            this.id = id;
            this.sendsEpoch = sendsEpoch;
        }
    }

    private final SplittableRandom random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final TaskQueue controller;
    private final AlterPartitionSender sender;
    private final TestLogs logs = TestLogs.inMemory();
    private final List<Broker> brokers;
    private final Partition leader;
    private List<Integer> isr = REPLICAS;
    private int partitionEpoch;

    IsrSchedule(long seed) {
        random = new SplittableRandom(seed);
        tasks = new SimTasks(clock, random.split());
        controller = tasks.queue("controller", STEPS);
        sender =
                new AlterPartitionSender(
                        TestLogs.BROKER, () -> 1, tasks.queue("sender", STEPS), this::onRequest);
        brokers = REPLICAS.stream().map(id -> new Broker(id, random.nextBoolean())).toList();
        var context =
                new ReplicaContext(
                        TestLogs.BROKER,
                        clock,
                        new Registrations(),
                        this::onProposal,
                        () -> LAG_MS,
                        StandaloneBroker.noDelays(clock),
                        new BrokerMeters(clock),
                        RemoteTier.NONE);
        leader =
                new Partition(
                        context,
                        logs.logs.create(
                                new TopicPartition(TestLogs.TOPIC, 0),
                                TestLogs.TOPIC_ID,
                                LogConfig.defaults()));
    }

    void run() {
        try (logs) {
            publish();
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            recover();
        }
    }

    private Broker broker(int id) {
        return brokers.get(REPLICAS.indexOf(id));
    }

    private void step() {
        Broker follower = brokers.get(random.nextInt(1, brokers.size()));
        switch (random.nextInt(14)) {
            case 0 -> leader.append(TestLogs.batch("value"), AppendOrigin.CLIENT, false);
            case 1, 2 -> tasks.runForMs(random.nextLong(LAG_MS));
            case 3 -> leader.checkFollowers();
            case 4 -> crash(follower);
            case 5 -> reassignDirectory();
            case 6 -> {
                if (random.nextInt(4) == 0) {
                    recover();
                }
            }
            default -> fetchOrRestart(follower);
        }
    }

    private void recover() {
        for (int i = 0; i < RECOVERY_ROUNDS_MAX && isr.size() < REPLICAS.size(); i++) {
            brokers.subList(1, brokers.size()).forEach(this::fetchOrRestart);
            leader.checkFollowers();
            tasks.runForMs(LAG_MS / 2);
        }
        ViolationException.check(
                isr.size() == REPLICAS.size(),
                ISR_RECOVERS,
                "the ISR is still %s, and the leader's state is %s",
                isr,
                leader.leadership());
    }

    /// Changes the partition without changing its ISR.
    private void reassignDirectory() {
        partitionEpoch++;
        publish();
    }

    private void fetchOrRestart(Broker follower) {
        if (follower.isRunning) {
            fetch(follower);
        } else {
            follower.epoch++;
            follower.isRunning = true;
        }
    }

    private void fetch(Broker follower) {
        long epoch = follower.sendsEpoch ? follower.epoch : BrokerStates.UNKNOWN_EPOCH;
        ErrorCode error =
                leader.onFollowerFetch(
                        new FollowerFetch(
                                follower.id, epoch, 0, follower.endOffset, 0, follower.endOffset));
        if (error == ErrorCode.NONE) {
            follower.endOffset =
                    Math.min(follower.endOffset + random.nextInt(10), leader.log().logEndOffset());
        }
    }

    private void crash(Broker follower) {
        follower.isRunning = false;
        follower.endOffset = random.nextLong(follower.endOffset + 1);
        if (isr.contains(follower.id)) {
            isr = isr.stream().filter(id -> id != follower.id).toList();
            partitionEpoch++;
            publish();
        }
    }

    private void onProposal(Proposal proposal, Consumer<Result> onResult) {
        long committed = leader.log().highWatermark();
        for (Member member : proposal.isr()) {
            if (!isr.contains(member.brokerId()) && isEligible(member)) {
                long end = broker(member.brokerId()).endOffset;
                ViolationException.check(
                        end >= committed,
                        ISR_CANDIDATE_COMPLETE,
                        "%s is proposed with log end offset %d, below the high watermark %d",
                        member,
                        end,
                        committed);
            }
        }
        long delayMs = random.nextBoolean() ? 0 : random.nextLong(LAG_MS / 4);
        controller.schedule(delayMs, () -> sender.propose(proposal, onResult));
    }

    private void onRequest(
            AlterPartitionRequest request, Consumer<AlterPartitionResponse> onResponse) {
        controller.schedule(
                random.nextLong(1, LAG_MS / 2),
                () -> {
                    onResponse.accept(respond(request));
                    publish();
                });
    }

    private AlterPartitionResponse respond(AlterPartitionRequest request) {
        if (random.nextInt(4) == 0) {
            return new AlterPartitionResponse().errorCode(ErrorCode.NOT_CONTROLLER.code());
        }
        var topic = new AlterPartitionResponse.TopicData().topicId(TestLogs.TOPIC_ID);
        ErrorCode error = decide(request.topics().getFirst().partitions().getFirst());
        topic.partitions()
                .add(
                        new AlterPartitionResponse.PartitionData()
                                .errorCode(error.code())
                                .partitionEpoch(partitionEpoch)
                                .isr(isr));
        return new AlterPartitionResponse().topics(List.of(topic));
    }

    private boolean isEligible(Member member) {
        Broker broker = broker(member.brokerId());
        return broker.isRunning
                && (member.brokerEpoch() == BrokerStates.UNKNOWN_EPOCH
                        || member.brokerEpoch() == broker.epoch);
    }

    private ErrorCode decide(AlterPartitionRequest.PartitionData proposal) {
        if (proposal.partitionEpoch() != partitionEpoch) {
            return ErrorCode.INVALID_UPDATE_VERSION;
        }
        List<Member> members =
                proposal.newIsrWithEpochs().stream()
                        .map(each -> new Member(each.brokerId(), each.brokerEpoch()))
                        .toList();
        if (!members.stream().allMatch(this::isEligible)) {
            return ErrorCode.INELIGIBLE_REPLICA;
        }
        isr = members.stream().map(Member::brokerId).toList();
        partitionEpoch++;
        return ErrorCode.NONE;
    }

    private void publish() {
        leader.apply(
                new PartitionRegistration(
                        REPLICAS,
                        List.of(),
                        isr,
                        List.of(),
                        List.of(),
                        TestLogs.BROKER,
                        LeaderRecoveryState.RECOVERED,
                        0,
                        partitionEpoch,
                        List.of(),
                        List.of()));
    }

    private final class Registrations implements BrokerStates {
        @Override
        public boolean isEligible(int brokerId) {
            return isAlive(brokerId);
        }

        @Override
        public boolean isAlive(int brokerId) {
            return broker(brokerId).isRunning;
        }

        @Override
        public long epoch(int brokerId) {
            return broker(brokerId).epoch;
        }
    }
}
