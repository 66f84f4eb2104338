package dev.odradek.controller.balance;

import dev.odradek.balance.BalancerSettings;
import dev.odradek.base.check.OwnedBy;
import java.util.List;

/// Plans on a worker, and starts the moves of each plan.
@OwnedBy("the controller's queue")
public final class BalanceControl {
    private final BalancerStatus status =
            BalancerStatus.idle(
                    false, BalancerSettings.DEFAULTS, List.of(), BalancerStatus.Counters.ZERO);

    /// Returns the latest status. May be called from any thread.
    public BalancerStatus status() {
        return status;
    }
}
