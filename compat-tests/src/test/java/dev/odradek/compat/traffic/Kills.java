package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/// Kills random nodes of a cluster under traffic with `kill -9`, alternating between the
/// implementations in the cluster.
public final class Kills {
    private static final int MAX_EXTRA_PAUSE_MS = 1_000;

    private final Cluster cluster;
    private final Traffic traffic;
    private final Random random;
    private final Map<Kind, Integer> done = new EnumMap<>(Kind.class);

    public Kills(Cluster cluster, Traffic traffic, Random random) {
        this.cluster = cluster;
        this.traffic = traffic;
        this.random = random;
    }

    /// Kills nodes until each kind has been killed `ofEachKind` times and `atLeast` has elapsed.
    public void run(int ofEachKind, Duration atLeast) {
        long end = System.nanoTime() + atLeast.toNanos();
        for (int round = 0; round < ofEachKind || System.nanoTime() < end; round++) {
            for (Kind kind : Kind.values()) {
                killOne(kind);
            }
        }
    }

    /// Kills one node of the kind, if there is any. Returns when it is back and all replicas are in
    /// sync.
    private void killOne(Kind kind) {
        List<Member> candidates = new ArrayList<>(cluster.members());
        candidates.removeIf(member -> member.kind() != kind);
        if (candidates.isEmpty()) {
            return;
        }
        Member member = candidates.get(random.nextInt(candidates.size()));
        traffic.pause(random.nextInt(MAX_EXTRA_PAUSE_MS));
        NodeFault.KILLED.inject(member, traffic);
        done.merge(kind, 1, Integer::sum);
        traffic.awaitInSync();
        traffic.electPreferredLeaders();
        traffic.check("after a kill of " + member);
    }

    /// Returns the number of kills per kind.
    @Override
    public String toString() {
        return done.toString();
    }
}
