package dev.odradek.sim.planted;

import java.util.Locale;
import org.jspecify.annotations.Nullable;

/// The result of checking one planted bug, with one line that explains it.
record Verdict(boolean passed, String line) {
    static Verdict pass(PlantedBug bug, String format, @Nullable Object... values) {
        return new Verdict(true, bug.name() + ": " + String.format(Locale.ROOT, format, values));
    }

    static Verdict fail(PlantedBug bug, String format, @Nullable Object... values) {
        String reason = String.format(Locale.ROOT, format, values);
        return new Verdict(
                false,
                String.format(
                        Locale.ROOT,
                        "FAILED %s: %s (fault %d, %s)",
                        bug.name(),
                        reason,
                        bug.fault(),
                        bug.description()));
    }
}
