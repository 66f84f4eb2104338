package dev.odradek.broker.repair;

import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import org.jspecify.annotations.Nullable;

/// The invariants of [RepairSchedule].
enum RepairInvariant implements NamedInvariant {
    /// A read returns the next batch or fails. It never skips one.
    NO_SILENT_GAP,
    /// Only offsets that were damaged on a replica are unavailable there, and a replica without
    /// damage rewrites nothing.
    NO_FALSE_DAMAGE,
    /// No restart, not even after a power failure during a repair, finds an undamaged batch gone.
    REPAIR_LOSES_NOTHING,
    /// Once the faults end, every replica has the original bytes within two scrubs.
    DAMAGE_IS_REPAIRED,
    /// After the repairs, a `read_committed` consumer gets exactly the committed batches, and the
    /// producers continue with their next sequence numbers.
    NO_DAMAGED_STATE,
    /// A compacted log that can be read yields the latest value of every key.
    REPAIR_REVIVES_NO_KEY,
    /// The scrub keeps to its rate.
    SCRUB_IS_PACED;

    void check(boolean condition, String format, @Nullable Object... values) {
        ViolationException.check(condition, this, format, values);
    }
}
