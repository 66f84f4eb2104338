package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.odradek.compat.comparison.Clusters.Both;
import dev.odradek.compat.harness.Await;
import java.time.Duration;
import java.util.function.Function;

/// Finds out whether a fetch has waited. Nothing is written meanwhile, so a fetch that waits
/// expires, and each broker counts that in a meter. A slow response is not mistaken for a wait.
final class Waits {
    static final String CONSUMER =
            "kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=consumer";
    static final String FOLLOWER =
            "kafka.server:type=DelayedFetchMetrics,name=ExpiresPerSec,fetcherType=follower";
    static final String SHARE_CONSUMER =
            "kafka.server:type=DelayedShareFetchMetrics,name=ExpiresPerSec";

    /// Kafka marks its meter after it has sent the response.
    private static final Duration LATE_MARK = Duration.ofSeconds(3);

    /// @param mayHaveWaited false if the response came too early for that
    private record Observed(ObjectNode response, long countBefore, boolean mayHaveWaited) {
        boolean hasExpired(Side side, String meter, Duration within) {
            return mayHaveWaited
                    && Await.within(within)
                                    .settled(meter, () -> side.count(meter), n -> n > countBefore)
                            > countBefore;
        }
    }

    private Waits() {}

    /// Sends a fetch, compares whether it has waited, and returns the responses.
    ///
    /// @param canGrow whether every partition had room for a new record in the response
    /// @param isAhead whether a fetch offset is above the offsets that the fetcher may read
    static Both<ObjectNode> compare(
            Clusters clusters,
            Comparison comparison,
            Function<Side, Request> fetch,
            String meter,
            boolean canGrow,
            boolean isAhead) {
        Both<Observed> observed = clusters.both(side -> observe(side, fetch.apply(side), meter));
        Both<Side> sides = clusters.sides();
        boolean odradek = observed.odradek().hasExpired(sides.odradek(), meter, Duration.ZERO);
        boolean kafka =
                observed.kafka()
                        .hasExpired(
                                sides.kafka(),
                                meter,
                                odradek && !isAhead ? LATE_MARK : Duration.ZERO);
        if (!comparison.exempts(Exemption.RESPONSE_CANNOT_GROW, kafka && !odradek && !canGrow)
                && !comparison.exempts(
                        Exemption.OFFSET_NOT_YET_READABLE, odradek && !kafka && isAhead)) {
            comparison.compare(
                    "The wait of " + fetch.apply(sides.kafka()),
                    new Both<>(kafka, odradek).map(waited -> waited ? "waited" : "did not wait"));
        }
        return observed.map(Observed::response);
    }

    private static Observed observe(Side side, Request fetch, String meter) {
        long waitMs = fetch.number("maxWaitMs");
        long countBefore = side.count(meter);
        long startNanos = System.nanoTime();
        ObjectNode response = side.call(fetch);
        long elapsedMs = Duration.ofNanos(System.nanoTime() - startNanos).toMillis();
        return new Observed(response, countBefore, waitMs > 0 && elapsedMs >= waitMs / 2);
    }
}
