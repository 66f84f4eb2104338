package dev.odradek.raft.simulation;

import static java.util.Objects.requireNonNull;

import dev.odradek.raft.driver.MetadataQuorum;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;

/// Checks [MetadataQuorum#catchUpOffset], at which a starting broker first acts on its metadata.
final class CatchUpCheck {
    /// A replica that has reached its catch-up offset has applied all that its leader, or an
    /// earlier one, had committed when the replica started.
    static final NamedInvariant CAUGHT_UP_IS_CURRENT = NamedInvariant.of("CaughtUpIsCurrent");

    private static final class Startup {
        final NavigableMap<Integer, Long> committedByEpoch;
        long catchUpOffset = -1;
        long requiredOffset;

        Startup(NavigableMap<Integer, Long> committedByEpoch) {
            this.committedByEpoch = new TreeMap<>(committedByEpoch);
        }
    }

    private final NavigableMap<Integer, Long> committedByEpoch = new TreeMap<>(Map.of(0, 0L));
    private final Map<Integer, Startup> startups = new HashMap<>();

    void onStart(Replica replica) {
        startups.put(replica.id, new Startup(committedByEpoch));
    }

    void check(Replica replica) {
        MetadataQuorum quorum = requireNonNull(replica.quorum);
        int epoch = quorum.leader().epoch();
        if (quorum.leader().isLeader(replica.id)) {
            committedByEpoch.put(epoch, quorum.highWatermark());
        }
        Startup startup = startups.get(replica.id);
        if (startup == null || quorum.catchUpOffset() < 0) {
            return;
        }
        if (startup.catchUpOffset != quorum.catchUpOffset()) {
            startup.catchUpOffset = quorum.catchUpOffset();
            startup.requiredOffset =
                    Collections.max(startup.committedByEpoch.headMap(epoch, true).values());
        }
        long applied = replica.state.endOffset();
        if (applied >= startup.catchUpOffset) {
            ViolationException.check(
                    applied >= startup.requiredOffset,
                    CAUGHT_UP_IS_CURRENT,
                    "%s counts as caught up at offset %d, but %d was committed before it started",
                    replica,
                    applied,
                    startup.requiredOffset);
            startups.remove(replica.id);
        }
    }
}
