package dev.odradek.broker.simulation.node;

import dev.odradek.base.task.TaskQueue;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Decides how the simulated object store treats each call. The kinds of fault and their frequency
/// are drawn once per run, so that each seed tests a different mix.
public final class StoreFaults {
    private static final double SHARE_MAX = 0.15;
    private static final long OUTAGE_MS_MAX = 4_000;
    private static final long HANG_MS_MAX = 8_000;
    private static final int ALL_NODES = -1;

    /// The outcome of a call.
    enum Fault {
        NONE,
        /// Fails at once, without effect.
        THROTTLED,
        /// Fails at once because of the credentials, without effect.
        DENIED,
        /// Blocks for a long time, and then fails without effect.
        HUNG,
        /// Takes effect, but fails. A download breaks off within its body.
        RESPONSE_LOST,
        /// Fails, and takes effect afterward.
        LATE,
        /// Succeeds, but an upload stores other bytes.
        ALTERED
    }

    private final TaskQueue queue;
    private final SplittableRandom random;
    private final int nodes;
    private final long meanLatencyMs;
    private final Map<Fault, Double> shares = new EnumMap<>(Fault.class);
    private Consumer<String> notes = _ -> {};
    private Fault outage = Fault.NONE;
    private int outageNode;
    private boolean isHealed;
    private boolean isDead;

    /// @param nodes the number of nodes, whose IDs start at 1
    public StoreFaults(TaskQueue queue, int nodes, SplittableRandom random) {
        this.queue = queue;
        this.random = random;
        this.nodes = nodes;
        this.meanLatencyMs = (long) Math.pow(200, random.nextDouble());
        for (Fault fault :
                List.of(
                        Fault.THROTTLED,
                        Fault.HUNG,
                        Fault.RESPONSE_LOST,
                        Fault.LATE,
                        Fault.ALTERED)) {
            if (random.nextBoolean()) {
                shares.put(fault, SHARE_MAX * Math.pow(random.nextDouble(), 2));
            }
        }
    }

    /// Sets the consumer that receives a trace line for each later outage.
    public void notes(Consumer<String> lines) {
        notes = lines;
    }

    /// Starts the outages, which half of the runs have.
    public void begin() {
        if (random.nextBoolean()) {
            scheduleOutage();
        }
    }

    private void scheduleOutage() {
        queue.schedule(random.nextLong(2 * OUTAGE_MS_MAX), this::beginOutage);
    }

    private void beginOutage() {
        if (isHealed) {
            return;
        }
        outage = List.of(Fault.THROTTLED, Fault.DENIED, Fault.HUNG).get(random.nextInt(3));
        outageNode = random.nextBoolean() ? ALL_NODES : 1 + random.nextInt(nodes);
        notes.accept("store: " + outage + " for node " + outageNode);
        queue.schedule(random.nextLong(OUTAGE_MS_MAX), this::endOutage);
    }

    private void endOutage() {
        notes.accept("store: outage ends");
        outage = Fault.NONE;
        scheduleOutage();
    }

    /// Lets all later calls succeed.
    public void heal() {
        isHealed = true;
    }

    /// Lets all later calls to the healed store hang for an hour.
    public void hang() {
        isDead = true;
    }

    /// Returns the fate of the next call from a node.
    Fault next(int nodeId) {
        if (isHealed) {
            return isDead ? Fault.HUNG : Fault.NONE;
        }
        if (outage != Fault.NONE && (outageNode == ALL_NODES || outageNode == nodeId)) {
            return outage;
        }
        double drawn = random.nextDouble();
        for (Map.Entry<Fault, Double> share : shares.entrySet()) {
            drawn -= share.getValue();
            if (drawn < 0) {
                return share.getKey();
            }
        }
        return Fault.NONE;
    }

    /// Returns the time for which a call hangs.
    long hangMs() {
        return isDead ? TimeUnit.HOURS.toMillis(1) : random.nextLong(HANG_MS_MAX);
    }

    /// Returns the time that a request or a response takes, at least 1 ms.
    long latencyMs() {
        return 1 + random.nextLong(isHealed ? 1 : meanLatencyMs);
    }

    @Override
    public String toString() {
        return "store latency %d ms, faults %s".formatted(meanLatencyMs, shares);
    }
}
