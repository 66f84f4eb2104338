package dev.odradek.controller.balance;

import dev.odradek.balance.BrokerLoad;
import dev.odradek.balance.PlanInput;
import dev.odradek.base.check.OwnedBy;
import dev.odradek.metadata.BrokerRegistration;

/// Decides when to plan, and from when on plans are carried out.
///
/// The pause after a plan grows with the time that the plan took. Planning therefore uses at most a
/// quarter of one processor while the metadata changes, and a twentieth while it does not.
@OwnedBy("the controller's queue")
final class PlanSchedule {
    static final long BUSY_PAUSE_MS = 100;
    static final long IDLE_PAUSE_MS = 5_000;
    private static final int BUSY_PAUSE_FACTOR = 3;
    private static final int IDLE_PAUSE_FACTOR = 19;

    /// How long a balancer that has just started waits for load figures. The planner assumes that a
    /// broker without figures has room.
    static final long FIGURES_WAIT_MS = 20_000;

    /// The pause while figures are awaited, whose arrival changes no metadata.
    private static final long WAITING_PAUSE_MS = 1_000;

    private final long startMs;
    private final long brokersKnownMs;
    private boolean isWarm;
    private boolean isWaiting;
    private boolean hasChanged = true;
    private long busyDueMs;
    private long idleDueMs;

    /// @param brokersKnownMs the time by which every live broker has contacted this controller, and
    ///   every other one is fenced
    PlanSchedule(long startMs, long brokersKnownMs) {
        this.startMs = startMs;
        this.brokersKnownMs = brokersKnownMs;
        busyDueMs = startMs;
    }

    /// Returns the time at which the next plan is due.
    long dueMs() {
        return hasChanged ? busyDueMs : idleDueMs;
    }

    /// Notes a change that the latest plan does not reflect.
    ///
    /// @return whether it is the first one
    boolean onChange() {
        boolean isFirst = !hasChanged;
        hasChanged = true;
        return isFirst;
    }

    /// Notes that planning begins.
    ///
    /// @return whether enough is known to carry out a plan for `input`
    boolean onPlanning(PlanInput input) {
        hasChanged = false;
        isWarm |=
                input.nowMs() >= brokersKnownMs
                        && (input.nowMs() - startMs >= FIGURES_WAIT_MS || hasAllFigures(input));
        isWaiting = !isWarm || !input.conditions().awaited().isEmpty();
        return isWarm;
    }

    void onPlanned(long durationMs, long nowMs) {
        busyDueMs = nowMs + Math.max(BUSY_PAUSE_MS, BUSY_PAUSE_FACTOR * durationMs);
        idleDueMs =
                isWaiting
                        ? Math.max(busyDueMs, nowMs + WAITING_PAUSE_MS)
                        : nowMs + Math.max(IDLE_PAUSE_MS, IDLE_PAUSE_FACTOR * durationMs);
    }

    private static boolean hasAllFigures(PlanInput input) {
        for (BrokerRegistration broker : input.image().brokers().values()) {
            BrokerLoad load = input.loads().get(broker.id());
            if (!broker.fenced() && (load == null || !load.isComplete())) {
                return false;
            }
        }
        return true;
    }
}
