package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.traffic.Topics;
import java.time.Duration;
import java.util.EnumMap;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ExecutionException;

/// Kills the copier, a node of the target and a broker of the source in turn. After each kill, new
/// records must reach the target; in a replicated cluster, before the killed node returns.
///
/// @param meanwhile runs once for each kill; in a replicated cluster, while the node is down
record Kills(
        SourceCluster source,
        Cluster target,
        Operator operator,
        SourceLoad load,
        Runnable meanwhile) {
    /// Settings with which a KRaft cluster soon accepts the loss or the return of a node.
    static final Map<String, String> SHORT_SESSIONS =
            Map.of("broker.session.timeout.ms", "3000", "broker.heartbeat.interval.ms", "500");

    private enum Victim {
        COPIER,
        TARGET,
        SOURCE
    }

    void run(int kills, long seed) throws ExecutionException, InterruptedException {
        var random = new Random(seed);
        var counts = new EnumMap<Victim, Integer>(Victim.class);
        long start = System.nanoTime();
        for (int kill = 0; kill < kills; kill++) {
            Victim victim = Victim.values()[kill % Victim.values().length];
            int count = counts.merge(victim, 1, Integer::sum);
            switch (victim) {
                case COPIER -> {
                    operator.killCopier();
                    operator.follow(Operator.COPY);
                    awaitProgress();
                }
                case TARGET -> killInTarget(1 + random.nextInt(target.members().size()));
                // Of two brokers, the last survivor is the controller and leads every partition.
                case SOURCE -> killInSource(1 + count % source.size());
            }
            System.out.printf(
                    "Kills after %d s with -Dseed=%d: %s%n",
                    Duration.ofNanos(System.nanoTime() - start).toSeconds(), seed, counts);
        }
    }

    private void killInTarget(int id) throws ExecutionException, InterruptedException {
        awaitInSync(target.bootstrap());
        new Topics(target.bootstrap()).electPreferredLeaders();
        Member killed = target.member(id).kill();
        recover(target.members().size(), killed::start);
    }

    private void killInSource(int id) throws ExecutionException, InterruptedException {
        awaitInSync(source.bootstrap());
        source.broker(id).kill();
        recover(source.size(), () -> source.restart(id));
    }

    private void recover(int nodes, Runnable restart)
            throws ExecutionException, InterruptedException {
        if (nodes == 1) {
            restart.run();
            awaitProgress();
        } else {
            awaitProgress();
            restart.run();
        }
    }

    private void awaitProgress() throws ExecutionException, InterruptedException {
        meanwhile.run();
        load.advance();
        load.awaitCopy(target.bootstrap(), operator);
    }

    private static void awaitInSync(String bootstrap) {
        var topics = new Topics(bootstrap);
        topics.awaitInSync(topics.names(), Duration.ofMinutes(2));
    }
}
