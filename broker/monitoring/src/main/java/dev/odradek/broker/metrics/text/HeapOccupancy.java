package dev.odradek.broker.metrics.text;

import java.lang.management.ManagementFactory;
import java.lang.management.MemoryPoolMXBean;
import java.lang.management.MemoryType;
import java.lang.management.MemoryUsage;
import org.jspecify.annotations.Nullable;

/// Measures how full the old generation is, which predicts an `OutOfMemoryError`. The use of the
/// whole heap does not, because it includes young garbage.
final class HeapOccupancy {
    private static final String SERIAL_POOL = "Tenured Gen";

    /// Below the threshold of the alert.
    private static final double SUSPECT = 0.8;

    private static final double GROWTH_MIN = 0.1;

    private HeapOccupancy() {}

    /// Returns a fraction of the maximum size.
    static synchronized double measure() {
        double highest = 0;
        for (MemoryPoolMXBean pool : ManagementFactory.getMemoryPoolMXBeans()) {
            // Young pools have no threshold.
            if (pool.getType() == MemoryType.HEAP && pool.isUsageThresholdSupported()) {
                if (pool.getName().equals(SERIAL_POOL)
                        && mayBeGarbage(share(pool.getUsage()), share(pool.getCollectionUsage()))) {
                    ManagementFactory.getMemoryMXBean().gc();
                }
                highest = Math.max(highest, share(pool.getUsage()));
            }
        }
        return highest;
    }

    /// The serial collector keeps old garbage until the generation is full, which may take days.
    /// Only bringing that collection forward tells garbage from a heap that is about to run out.
    static boolean mayBeGarbage(double now, double afterLastCollection) {
        return now > SUSPECT
                && afterLastCollection <= SUSPECT
                && now - afterLastCollection > GROWTH_MIN;
    }

    private static double share(@Nullable MemoryUsage usage) {
        return usage == null || usage.getMax() <= 0 ? 0 : (double) usage.getUsed() / usage.getMax();
    }
}
