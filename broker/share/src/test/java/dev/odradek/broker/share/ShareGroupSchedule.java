package dev.odradek.broker.share;

import static dev.odradek.broker.partition.TestLogs.BROKER;
import static dev.odradek.broker.partition.TestLogs.registration;

import dev.odradek.base.disk.ColdReads;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.config.ShareFetchConfig;
import dev.odradek.broker.fetch.FetchService;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.partition.PartitionLookup;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.broker.share.ShareHistory.Exchange;
import dev.odradek.broker.share.ShareHistory.ShareInvariant;
import dev.odradek.broker.share.ShareMember.Pending;
import dev.odradek.broker.share.deadletter.DeadLetterTopics.Callback;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics;
import dev.odradek.broker.share.deadletter.FakeDeadLetterTopics.Letter;
import dev.odradek.log.producer.AppendOrigin;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ShareAcknowledgeResponse;
import dev.odradek.wire.message.ShareFetchResponse;
import dev.odradek.wire.message.ShareFetchResponse.AcquiredRecords;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;

/// A random schedule in which members of a share group fetch, acknowledge, stay silent and
/// disconnect, while records are appended and deleted, the share coordinator fails intermittently,
/// and the partition leader changes. Faults then stop, and the members consume until no record is
/// left.
///
/// In most runs the group has a dead-letter topic, whose leader also fails. In some of these,
/// `share.version` is downgraded and upgraded.
final class ShareGroupSchedule {
    private static final int MEMBERS = 4;
    private static final int STEPS = 150;
    private static final int DELIVERIES = 4;
    private static final int LOCK_MS = 5_000;
    private static final int WAIT_MS = 500;

    /// Long enough for the last locks to expire and for the longest retry of a dead-letter batch.
    private static final int DRAIN_MS = 40_000;

    private final Random random;
    private final SimClock clock = new SimClock();
    private final SimTasks tasks;
    private final TestLogs logs;
    private final Partition partition;
    private final ShareFetchService service;
    private final List<MemberState> members = new ArrayList<>();
    private final ShareHistory history = new ShareHistory("the group", LOCK_MS, DELIVERIES);
    // False in half of the runs, because a deletion can hide a skipped record.
    private final boolean deletesRecords;
    private final DeadLetterHistory deadLetters = new DeadLetterHistory();
    private final boolean changesVersion;
    private ShareFetchConfig config;
    private long topicDownUntilMs = Long.MIN_VALUE;
    private boolean faultsStopped;
    private int leaderEpoch;
    private int joined;
    // Faults are more frequent until then, because each run starts its group only once.
    private boolean isStartStored;
    // The high watermark at the first fetch response since the last disconnection or leader change.
    // Either can discard a start offset that is not stored yet.
    private long startOffsetMax = Long.MAX_VALUE;

    private static final class MemberState {
        private final ShareMember member;
        private final List<AcquiredRecords> held = new ArrayList<>();
        private long sentMs;
        private int sentEpoch;
        private @Nullable Pending<ShareFetchResponse> fetch;
        private @Nullable Pending<ShareAcknowledgeResponse> pendingAck;
        private AcquiredRecords acknowledged = new AcquiredRecords();
        private int type;

        MemberState(ShareMember member) {
            this.member = member;
        }

        /// An acknowledgement applies to the latest delivery of a record, whose count can be lower
        /// than an earlier one if the leader has changed.
        void hold(AcquiredRecords records) {
            for (AcquiredRecords earlier : held) {
                if (earlier.firstOffset() <= records.lastOffset()
                        && records.firstOffset() <= earlier.lastOffset()
                        && records.deliveryCount() < earlier.deliveryCount()) {
                    earlier.deliveryCount(records.deliveryCount());
                }
            }
            held.add(records);
        }
    }

    ShareGroupSchedule(long seed, Path directory) {
        this.random = new Random(seed);
        this.tasks = new SimTasks(clock, random);
        this.deletesRecords = random.nextBoolean();
        this.logs = new TestLogs(directory, new RealDisk(), tasks);
        this.partition = logs.led(0);
        TaskQueue coordinator = tasks.queue("coordinator", 10_000);
        String offsetReset = random.nextInt(3) == 0 ? "earliest" : "latest";
        if (offsetReset.equals("earliest")) {
            history.started(() -> 0);
        }
        this.changesVersion = random.nextInt(4) == 0;
        this.config = config(offsetReset, random.nextInt(4) > 0);
        deadLetters.setEnabled(config.usesDeadLetterTopic(), clock.monotonicMs());
        var states =
                new FakeShareStates(
                        pendingAck -> coordinator.schedule(random.nextInt(50), pendingAck),
                        () ->
                                isFault(isStartStored ? 10 : 3)
                                        ? ErrorCode.NOT_COORDINATOR
                                        : ErrorCode.NONE);
        states.onStored(write -> {
            isStartStored = true;
            deadLetters.stored(write, clock.monotonicMs());
        });
        var topics = new FakeDeadLetterTopics();
        TaskQueue topicLeader = tasks.queue("dead-letter-leader", 10_000);
        topics.leader =
                (batch, callback) ->
                        topicLeader.schedule(random.nextInt(200), () -> onProduce(batch, callback));
        this.service =
                new ShareFetchService(
                        (_, _, _, _) -> new PartitionLookup.Found(partition),
                        new ShareContext(
                                clock,
                                tasks.queue("timers", 10_000),
                                states,
                                topics.writer(tasks, clock),
                                _ -> config),
                        new ColdReads(tasks.pool("cold-read", 1), 4, clock),
                        new FetchService.Limits(1_000_000, 60_000, true),
                        100);
        for (int i = 0; i < MEMBERS; i++) {
            members.add(join());
        }
    }

    private static ShareFetchConfig config(String offsetReset, boolean usesDeadLetterTopic) {
        return new ShareFetchConfig(
                LOCK_MS, DELIVERIES, 100, offsetReset, false, true, usesDeadLetterTopic);
    }

    private boolean isFault(int odds) {
        return !faultsStopped && random.nextInt(odds) == 0;
    }

    /// Handles a batch as the leader of the dead-letter topic.
    private void onProduce(List<Letter> batch, Callback callback) {
        if (isFault(15)) {
            topicDownUntilMs = clock.monotonicMs() + random.nextInt(2 * LOCK_MS);
        }
        if (clock.monotonicMs() < topicDownUntilMs) {
            callback.onResult(ErrorCode.NOT_ENOUGH_REPLICAS, null);
            return;
        }
        for (Letter letter : batch) {
            deadLetters.written(
                    letter.offset(),
                    Integer.parseInt(letter.header("delivery.count")) == DELIVERIES);
        }
        // The records are written, but the response may be an error or may be lost.
        if (!isFault(20)) {
            callback.onResult(isFault(10) ? ErrorCode.REQUEST_TIMED_OUT : ErrorCode.NONE, null);
        }
    }

    private MemberState join() {
        String id = "m" + joined++;
        return new MemberState(new ShareMember(id, service, tasks.queue("loop-" + id, 10_000)));
    }

    void run() {
        try {
            for (int i = 0; i < STEPS; i++) {
                step();
            }
            faultsStopped = true;
            for (int i = 0; i < 2_000 && !isDone(); i++) {
                members.forEach(this::work);
                tasks.runForMs(WAIT_MS / 5);
            }
            ViolationException.check(
                    isDone(),
                    ShareInvariant.NOTHING_SKIPPED,
                    "%s never finishes consuming",
                    history);
            for (int i = 0; i < DRAIN_MS / WAIT_MS; i++) {
                members.forEach(this::work);
                tasks.runForMs(WAIT_MS);
            }
            deadLetters.checkFinished();
        } finally {
            logs.close();
        }
    }

    private void step() {
        int chosen = random.nextInt(members.size());
        switch (random.nextInt(40)) {
            case 0, 1, 2, 3, 4, 5 -> append();
            case 6 -> {
                MemberState leaving = members.get(chosen);
                if (leaving.pendingAck != null) {
                    maybeSettled(leaving);
                }
                history.sessionEnded(leaving.member);
                leaving.member.disconnect();
                startOffsetMax = Long.MAX_VALUE;
                members.set(chosen, join());
            }
            case 7 -> changeLeader();
            case 8 -> {
                if (deletesRecords) {
                    deleteRecords();
                }
            }
            case 9 -> {
                if (changesVersion) {
                    config = config(config.offsetReset(), !config.usesDeadLetterTopic());
                    deadLetters.setEnabled(config.usesDeadLetterTopic(), clock.monotonicMs());
                }
            }
            default -> work(members.get(chosen));
        }
        tasks.runForMs(random.nextInt(30) == 0 ? LOCK_MS : random.nextInt(60));
    }

    private void append() {
        var values = new String[1 + random.nextInt(6)];
        Arrays.fill(values, "v");
        partition.append(TestLogs.batch(values), AppendOrigin.CLIENT, true);
    }

    /// Advances the log start offset slightly into the records that the group is processing.
    private void deleteRecords() {
        long offset =
                Math.min(
                        history.firstUnsettled() + random.nextInt(6),
                        partition.log().highWatermark());
        history.deletedBefore(offset);
        deadLetters.deletedBefore(offset);
        partition.deleteRecordsBefore(offset, _ -> {});
    }

    /// Moves leadership to another broker and back. The new leader knows only the persisted group
    /// state.
    private void changeLeader() {
        startOffsetMax = Long.MAX_VALUE;
        partition.apply(registration(2, ++leaderEpoch, List.of(BROKER, 2), List.of(2)));
        partition.apply(registration(BROKER, ++leaderEpoch, List.of(BROKER), List.of(BROKER)));
    }

    /// Handles completed requests, then fetches more records or acknowledges acquired ones.
    private void work(MemberState state) {
        if (state.fetch != null && state.fetch.isDone()) {
            state.fetch = null;
        }
        if (state.pendingAck != null && state.pendingAck.isDone()) {
            onAcknowledgeResponse(state, state.pendingAck.response());
            state.pendingAck = null;
        }
        if (state.fetch != null || state.pendingAck != null) {
            return;
        }
        state.sentMs = clock.monotonicMs();
        state.sentEpoch = leaderEpoch;
        if (state.held.isEmpty() || isFault(4)) {
            state.fetch =
                    state.member.fetch(
                            ShareMember.fetchRequest(
                                            1 + random.nextInt(10),
                                            isFault(isStartStored ? 8 : 2) ? 0 : WAIT_MS)
                                    .minBytes(isFault(4) ? 0 : 1)
                                    .shareAcquireMode((byte) random.nextInt(2)));
            state.fetch.then(response -> onFetchResponse(state, response));
            return;
        }
        AcquiredRecords records = state.held.remove(random.nextInt(state.held.size()));
        if (isFault(10)) {
            // The member drops the records, so their lock must expire.
            return;
        }
        state.type = faultsStopped ? 1 : 1 + random.nextInt(3);
        state.acknowledged = records;
        if (state.type == Acknowledgement.REJECT) {
            deadLetters.rejectionSent(records.firstOffset(), records.lastOffset());
        }
        history.acknowledgementSent(state.member, records.firstOffset(), records.lastOffset());
        state.pendingAck =
                state.member.acknowledge(records.firstOffset(), records.lastOffset(), state.type);
    }

    private Exchange exchange(MemberState state) {
        return new Exchange(
                state.member, state.sentMs, clock.monotonicMs(), state.sentEpoch, leaderEpoch);
    }

    private void onFetchResponse(MemberState state, ShareFetchResponse response) {
        history.sessionContinued(state.member, state.sentMs);
        var data = ShareMember.data(response);
        if (state.sentEpoch == leaderEpoch && members.contains(state)) {
            startOffsetMax = Math.min(startOffsetMax, partition.log().highWatermark());
        }
        if (!response.responses().isEmpty() && data.errorCode() == ErrorCode.NONE.code()) {
            history.started(() ->
                    Math.min(
                            startOffsetMax,
                            data.acquiredRecords().isEmpty()
                                    ? partition.log().highWatermark()
                                    : data.acquiredRecords().getFirst().firstOffset()));
        }
        for (AcquiredRecords records : data.acquiredRecords()) {
            history.delivered(
                    exchange(state),
                    records.firstOffset(),
                    records.lastOffset(),
                    records.deliveryCount());
            deadLetters.delivered(records.firstOffset(), records.lastOffset());
            state.hold(records);
        }
    }

    private void onAcknowledgeResponse(MemberState state, ShareAcknowledgeResponse response) {
        history.sessionContinued(state.member, state.sentMs);
        short error =
                response.errorCode() != 0
                        ? response.errorCode()
                        : response.responses().getFirst().partitions().getFirst().errorCode();
        AcquiredRecords records = state.acknowledged;
        if (error == ErrorCode.NOT_LEADER_OR_FOLLOWER.code()) {
            maybeSettled(state);
        } else if (error == 0 && state.type == Acknowledgement.RELEASE) {
            history.released(
                    exchange(state),
                    records.firstOffset(),
                    records.lastOffset(),
                    records.deliveryCount());
        } else if (error == 0) {
            history.settled(exchange(state), records.firstOffset(), records.lastOffset());
        }
    }

    /// Records an acknowledgement whose outcome is unknown, for example after a leader change.
    private void maybeSettled(MemberState state) {
        if (state.type != Acknowledgement.RELEASE) {
            history.maybeSettled(state.acknowledged.firstOffset(), state.acknowledged.lastOffset());
        }
    }

    private boolean isDone() {
        return history.firstUnsettled() == partition.log().highWatermark();
    }
}
