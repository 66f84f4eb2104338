package dev.odradek.broker.replica;

import static java.util.Objects.requireNonNull;

import dev.odradek.log.PartitionLog;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.SimDisk;
import dev.odradek.sim.ViolationException;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Collectors;

/// Elects a leader that has outdated leader epochs, as a Kafka broker may, or that has lost
/// committed records unnoticed. It tells its followers to truncate below their high watermarks.
final class WrongLeaderSchedule {
    /// A follower that can read the leader's records never truncates those that both have.
    static final NamedInvariant SHARED_RECORDS_STAY = NamedInvariant.of("SharedRecordsStay");

    /// Each committed batch stays in the follower's log or in a `.damaged` file, and it alerts.
    static final NamedInvariant COMMITTED_BYTES_KEPT = NamedInvariant.of("CommittedBytesKept");

    /// The followers stop truncating, and replicate the leader's log.
    static final NamedInvariant DISPUTE_ENDS = NamedInvariant.of("DisputeEnds");

    private final SplittableRandom random;
    private final ReplicaCluster cluster;

    WrongLeaderSchedule(long seed) throws IOException {
        random = new SplittableRandom(seed);
        cluster = new ReplicaCluster(seed);
        cluster.oneRequestAtATime = random.nextBoolean();
        cluster.deniesConsumers = random.nextBoolean();
    }

    void run() throws IOException {
        cluster.createWithOneRecord();
        PartitionLog leader = cluster.replica(1, 0).log();
        PartitionLog follower = cluster.replica(2, 0).log();
        for (int epochs = random.nextInt(1, 5); epochs > 0; epochs--) {
            beginEpoch(random.nextInt(1, 4));
            cluster.tasks.runForMs(2_000);
            if (random.nextBoolean()) {
                follower.roll();
            }
        }
        List<String> committed = cluster.batches(2, 0);
        boolean hasLostRecords = random.nextBoolean();
        if (hasLostRecords) {
            leader.truncateTo(random.nextInt(committed.size()));
        } else {
            leader.assignEpoch(0, 0);
        }
        beginEpoch(random.nextInt(3));

        boolean wasShort =
                cluster.tasks.runUntil(() -> follower.logEndOffset() < committed.size(), 3_000);
        ViolationException.check(
                !wasShort || hasLostRecords || cluster.deniesConsumers,
                SHARED_RECORDS_STAY,
                "%s was truncated",
                follower);
        cluster.tasks.runForMs(1_000);
        ViolationException.check(
                !cluster.tasks.runUntil(
                        () -> follower.logEndOffset() != leader.logEndOffset(), 1_000),
                DISPUTE_ENDS,
                "%s does not stay at the leader's end",
                follower);
        cluster.append(1, 0, "last");
        ViolationException.check(
                cluster.tasks.runUntil(
                                () -> cluster.isCommittedEverywhere(0, leader.logEndOffset()),
                                3_000)
                        && cluster.batches(2, 0).equals(cluster.batches(1, 0)),
                DISPUTE_ENDS,
                "%s differs from the leader",
                follower);
        checkKept(follower, committed);
    }

    private void beginEpoch(int records) {
        cluster.elect(0, 1, 1, 2, 3);
        cluster.tasks.runDue();
        for (int i = 0; i < records; i++) {
            cluster.append(1, 0, "value");
        }
    }

    private void checkKept(PartitionLog follower, List<String> committed) {
        SimDisk disk = cluster.node(2).disk;
        String stored =
                disk.peekNames(follower.directory()).stream()
                        .filter(name -> name.endsWith(".log") || name.endsWith(".damaged"))
                        .map(name -> requireNonNull(disk.peek(follower.directory().resolve(name))))
                        .map(ByteBufUtil::hexDump)
                        .collect(Collectors.joining());
        int alerts = cluster.replica(2, 0).meters().broker().disputedTruncations().recentCount();
        ViolationException.check(
                alerts > 0 && committed.stream().allMatch(stored::contains),
                COMMITTED_BYTES_KEPT,
                "%d alerts, and the files %s",
                alerts,
                disk.peekNames(follower.directory()));
    }
}
