package dev.odradek.balance.planner;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.PlanInput;
import dev.odradek.metadata.BrokerRegistration;
import dev.odradek.wire.codec.Uuid;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// A broker, with its load after all running and planned moves. It is registered, or has replicas.
final class ProjectedBroker {
    private static final long MAX_FIGURE_AGE_MS = 3 * 60_000;

    final int id;

    /// The position in [Projection#brokers].
    final int index;

    final @Nullable BrokerRegistration registration;
    final @Nullable BrokerLoad figures;

    /// Whether the figures are complete and recent enough to start a move that can wait.
    final boolean hasCurrentFigures;

    /// The number of the broker's rack. Brokers without a rack share one, as in Kafka's placement.
    final int rack;

    /// Whether the broker is fenced or unregistered.
    final boolean isGone;

    final boolean isActive;
    final boolean isDraining;
    final boolean isSlow;
    final boolean isAwaited;
    final boolean isStarting;
    final boolean isPaced;
    final boolean isCordoned;
    final boolean lacksListener;

    /// See [dev.odradek.balance.StuckMoves#suspects()].
    final boolean isSuspect;

    final BrokerDisks disks;

    final Share bytes;
    final Share writes;
    final Share replicas;
    final Share leadership;
    final List<Share> replicaShares;

    /// The number of replicas in the image, including those being added or removed.
    int hostedReplicas;

    /// The number of replicas that the image assigns to [DirectoryId#LOST].
    int lostReplicas;

    /// The number of replicas in other directories that the broker's registration lacks.
    int strandedReplicas;

    /// Whether the broker is considered permanently lost, so that its replicas are rebuilt.
    boolean isDead;

    /// Whether its lost replicas have been lost for long enough to be rebuilt.
    boolean isLossFinal;

    ProjectedBroker(int id, int index, int rack, PlanInput input) {
        this.id = id;
        this.index = index;
        this.rack = rack;
        registration = input.image().broker(id);
        figures = input.loads().get(id);
        hasCurrentFigures =
                figures != null
                        && figures.isComplete()
                        && input.nowMs() - figures.reportedMs() <= MAX_FIGURE_AGE_MS;
        isGone = isGone(registration);
        isActive = registration != null && registration.isActive();
        isCordoned = registration != null && !registration.hasUncordonedDirectory();
        isDraining = input.settings().drain().contains(id);
        isSlow = input.conditions().slow().contains(id);
        isSuspect = input.stuck().suspects().contains(id);
        lacksListener = input.conditions().missingListeners().containsKey(id);
        isAwaited = input.conditions().awaited().contains(id);
        isStarting = input.conditions().starting().contains(id);
        isPaced = input.conditions().paced().contains(id);
        disks = new BrokerDisks(registration, figures, isPaced, input.settings().diskPercent());
        bytes = new Share(id, "disk usage");
        writes = new Share(id, "the write rate");
        replicas = new Share(id, "replicas");
        leadership = new Share(id, "leader traffic");
        replicaShares = List.of(bytes, writes, replicas);
    }

    @Nullable String rackName() {
        return registration == null ? null : registration.rack();
    }

    /// Whether the broker is expected to be part of the cluster in the long run.
    boolean stays() {
        return registration != null && !isDead && !isDraining;
    }

    private boolean isHealthy() {
        return isActive && !isDraining && !isSlow;
    }

    boolean mayLead() {
        return isHealthy() && !lacksListener;
    }

    /// Whether the broker can copy a new replica, though possibly not lead it.
    boolean mayCopy() {
        return isHealthy() && !isAwaited && !isCordoned;
    }

    boolean mayReceive() {
        return mayCopy() && mayLead();
    }

    /// Returns the sum of the penalties of [#replicaShares] after a change by these amounts.
    double penalty(double bytesDelta, double writesDelta, int replicasDelta) {
        return bytes.penalty(bytesDelta)
                + writes.penalty(writesDelta)
                + replicas.penalty(replicasDelta);
    }

    boolean isOnline(Uuid directory) {
        return registration != null && registration.hasOnlineDirectory(directory);
    }

    static boolean isGone(@Nullable BrokerRegistration registration) {
        return registration == null || registration.fenced();
    }
}
