package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Node;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/// Operations on all writers of a test.
public final class Writers {
    private static final Duration PROGRESS_TIMEOUT = Duration.ofSeconds(90);

    private Writers() {}

    /// Returns the number of records acknowledged so far.
    public static long acknowledged(List<Writer> writers) {
        return writers.stream().mapToLong(Writer::acknowledged).sum();
    }

    /// Waits until `more` additional records are acknowledged. Fails if a send fails permanently,
    /// or with the node's output if the wait times out.
    ///
    /// @return the number of acknowledged records at the time of the call
    public static long awaitMore(List<Writer> writers, int more, Node node) {
        return awaitMore(writers, more, () -> node.process().printed());
    }

    /// Waits until `more` additional records are acknowledged.
    ///
    /// @param printed supplies the output to show on failure
    static long awaitMore(List<Writer> writers, int more, Supplier<String> printed) {
        long before = acknowledged(writers);
        Await.within(PROGRESS_TIMEOUT)
                .everyMs(5)
                .showing(printed)
                .until(
                        more + " acknowledgments",
                        () -> {
                            writers.forEach(Writer::check);
                            return acknowledged(writers) >= before + more;
                        });
        return before;
    }
}
