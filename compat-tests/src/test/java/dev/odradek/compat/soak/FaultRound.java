package dev.odradek.compat.soak;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.DiskFaults;
import dev.odradek.compat.harness.Member;
import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;

/// Faults that occur together: a log directory of one node stalls, while another node is a slow
/// follower. The follower's writes are delayed, and its process is paused for a while.
///
/// @param stallMs the length of a stall that ends with [Ending#RESUME]
public record FaultRound(
        int stalledNode,
        int stalledDirectory,
        int stallMs,
        Ending ending,
        int slowNode,
        int pauseMs) {
    private static final int STALL_MS_MIN = 1_000;
    private static final int PAUSE_MS_MIN = 500;
    private static final int PAUSE_MS_MAX = 4_000;
    private static final Duration SLOW_WRITE = Duration.ofMillis(30);

    /// How the stall ends.
    public enum Ending {
        /// The directory resumes before `log.dir.failure.timeout.ms`.
        RESUME,
        /// The directory fails and then resumes, and its node is shut down and started again.
        RESTART,
        /// The directory fails, and its node is killed and started again.
        KILL
    }

    /// A round whose stall is too short to fail the directory.
    public static FaultRound withShortStall(RandomGenerator random, Duration stallMax) {
        return of(
                random,
                1 + random.nextInt(SoakCluster.NODES),
                random.nextInt(STALL_MS_MIN, Math.toIntExact(stallMax.toMillis())),
                Ending.RESUME);
    }

    /// A round whose stall lasts until the directory has failed.
    public static FaultRound withFailure(RandomGenerator random) {
        return of(
                random,
                SoakCluster.RESTARTED_NODE,
                0,
                random.nextBoolean() ? Ending.RESTART : Ending.KILL);
    }

    private static FaultRound of(
            RandomGenerator random, int stalledNode, int stallMs, Ending ending) {
        int slowNode =
                1 + (stalledNode + random.nextInt(SoakCluster.NODES - 1)) % SoakCluster.NODES;
        return new FaultRound(
                stalledNode,
                random.nextInt(SoakCluster.LOG_DIRECTORIES),
                stallMs,
                ending,
                slowNode,
                random.nextInt(PAUSE_MS_MIN, PAUSE_MS_MAX));
    }

    /// Injects the faults, and returns when they have ended and all nodes are running.
    ///
    /// @param meanwhile runs once the faults have started, and must not block
    public void inject(SoakCluster cluster, Runnable meanwhile) {
        DiskFaults.Directory stalled = cluster.logDirectories(stalledNode).get(stalledDirectory);
        List<DiskFaults.Directory> slow = cluster.logDirectories(slowNode);
        Member member = cluster.member(stalledNode);
        slow.forEach(directory -> directory.delayWrites(SLOW_WRITE));
        stalled.stall();
        meanwhile.run();
        cluster.member(slowNode).pause();
        Await.pauseMs(pauseMs);
        cluster.member(slowNode).resume();
        if (ending == Ending.RESUME) {
            Await.pauseMs(stallMs - pauseMs);
        } else {
            cluster.await(
                    "failure of " + stalled,
                    () -> cluster.failedDirectories(stalledNode).contains(stalled.toString()));
        }
        if (ending == Ending.KILL) {
            member.kill();
        }
        stalled.resume();
        slow.forEach(directory -> directory.delayWrites(Duration.ZERO));
        if (ending == Ending.RESTART) {
            member.stop();
        }
        if (ending != Ending.RESUME) {
            member.start();
        }
    }
}
