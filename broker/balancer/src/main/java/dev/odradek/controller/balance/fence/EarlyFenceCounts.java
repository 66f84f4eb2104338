package dev.odradek.controller.balance.fence;

/// The totals of this controller's early fences since its process started.
///
/// @param falseAlarms the early fences after which the same broker process was unfenced again
/// @param longestSilenceMs the longest time without a heartbeat or a metadata fetch that an
///   unfenced broker has ended. It shows how much room `odradek.balancer.frozen.ms` leaves.
public record EarlyFenceCounts(long fences, long falseAlarms, long longestSilenceMs) {
    public static final EarlyFenceCounts ZERO = new EarlyFenceCounts(0, 0, 0);

    EarlyFenceCounts plusFence() {
        return new EarlyFenceCounts(fences + 1, falseAlarms, longestSilenceMs);
    }

    EarlyFenceCounts plusFalseAlarm() {
        return new EarlyFenceCounts(fences, falseAlarms + 1, longestSilenceMs);
    }

    EarlyFenceCounts withSilence(long silenceMs) {
        return new EarlyFenceCounts(fences, falseAlarms, Math.max(longestSilenceMs, silenceMs));
    }
}
