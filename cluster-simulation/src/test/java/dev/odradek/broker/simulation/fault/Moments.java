package dev.odradek.broker.simulation.fault;

import dev.odradek.base.check.Moment;
import dev.odradek.broker.partition.ReplicaMoment;
import dev.odradek.broker.tier.copy.TierMoment;
import dev.odradek.controller.decision.ControllerMoment;
import dev.odradek.groups.shard.CoordinatorMoment;
import dev.odradek.log.moment.LogMoment;
import dev.odradek.raft.core.QuorumMoment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/// The moments of all parts of the product.
public final class Moments {
    /// Every moment, in a fixed order, so that a seed can choose among them.
    public static final List<Moment> ALL = all();

    private Moments() {}

    private static List<Moment> all() {
        var all = new ArrayList<Moment>();
        Collections.addAll(all, LogMoment.values());
        Collections.addAll(all, QuorumMoment.values());
        Collections.addAll(all, ControllerMoment.values());
        Collections.addAll(all, ReplicaMoment.values());
        Collections.addAll(all, CoordinatorMoment.values());
        Collections.addAll(all, TierMoment.values());
        return List.copyOf(all);
    }
}
