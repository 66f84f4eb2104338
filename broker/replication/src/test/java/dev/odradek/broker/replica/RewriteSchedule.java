package dev.odradek.broker.replica;

import dev.odradek.broker.partition.RemoteTier;
import dev.odradek.broker.partition.TestLogs;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.record.BatchLayout;
import java.io.IOException;
import java.util.SplittableRandom;

/// Brokers 1 and 2 lead in turns without reaching each other, so their logs diverge. Broker 3
/// leaves a response of broker 1 unread, while that broker replaces its records with those of
/// broker 2; see [ZeroCopyLinks]. All elections are clean.
final class RewriteSchedule {
    /// Whatever a response has turned into, the replicas end up with the same batches.
    static final NamedInvariant REWRITE_LEAVES_NO_TRACE = NamedInvariant.of("RewriteLeavesNoTrace");

    /// Longer than a follower's backoff.
    private static final long STEP_MS = 1_200;

    private final SplittableRandom random;
    private final ReplicaCluster cluster;
    private final ZeroCopyLinks links;
    private int records;

    RewriteSchedule(long seed) throws IOException {
        random = new SplittableRandom(seed);
        int batchBytes = TestLogs.batch(nextValue()).readableBytes();
        var fetching =
                new ReplicaNode.Fetching(batchBytes * random.nextInt(1, 6), 1_000_000, 600_000);
        cluster = new ReplicaCluster(seed, _ -> RemoteTier.NONE, _ -> fetching);
        cluster.oneRequestAtATime = random.nextBoolean();
        // Only the sender can protect a batch whose epoch is on another page than its CRC.
        boolean isKafka = random.nextBoolean();
        int pageBytes = batchBytes * random.nextInt(2, 7) + (isKafka ? 0 : BatchLayout.MAGIC_AT);
        links = new ZeroCopyLinks(pageBytes, isKafka);
        cluster.zeroCopy = links;
    }

    void run() throws IOException {
        cluster.create(0, 1, 1, 2, 3);
        append(1, 1);
        cluster.awaitReplicated(0, 1);
        cluster.unreachable.add(2);
        for (int turns = random.nextInt(1, 3); turns > 0; turns--) {
            elect(1);
            append(1, random.nextInt(2));
            if (random.nextBoolean()) {
                cluster.unreachable.add(3);
            }
            append(1, random.nextInt(2));
            elect(2);
            append(2, random.nextInt(5));
        }
        elect(1);
        append(1, random.nextInt(2));
        links.stall(3, 4 * STEP_MS);
        cluster.unreachable.remove(3);
        append(1, random.nextInt(1, 4));

        cluster.node(3).metadataDelayMs = 5 * STEP_MS;
        elect(2);
        cluster.unreachable.clear();
        append(2, random.nextInt(1, 4));
        long end = cluster.logEndOffset(2, 0);
        boolean isCommitted =
                cluster.tasks.runUntil(() -> cluster.isCommittedEverywhere(0, end), 20 * STEP_MS);
        ViolationException.check(
                isCommitted && cluster.batches(3, 0).equals(cluster.batches(2, 0)),
                REWRITE_LEAVES_NO_TRACE,
                "the follower with %s differs from the leader with %s",
                cluster.replica(3, 0).log().epochs(),
                cluster.replica(2, 0).log().epochs());
    }

    private void elect(int leader) {
        cluster.elect(0, leader, 1, 2, 3);
        cluster.tasks.runDue();
    }

    private void append(int leader, int count) {
        for (int i = 0; i < count; i++) {
            cluster.append(leader, 0, nextValue());
        }
        cluster.tasks.runForMs(STEP_MS);
    }

    private String nextValue() {
        return Integer.toString(1_000 + records++);
    }
}
