package dev.odradek.broker.format;

/// The work that validating the payloads of one batch may take, in [Steps] of about 100 ns.
///
/// An ordinary payload takes less than a step for each byte. The limit allows far more to a small
/// batch, whose schema may have many alternatives and patterns. It then grows slowly, because a few
/// kilobytes can decompress to millions of records. Not thread-safe.
public final class PayloadBudget {
    private static final long STEPS_MIN = 5_000_000;
    private static final long STEPS_PER_PAYLOAD = 20_000;
    private static final long STEPS_PER_BYTE = 200;

    private static final long LARGE_BATCH_STEPS = 30_000_000;
    private static final long LARGE_BATCH_STEPS_PER_BYTE = 2;

    private final Steps steps =
            new Steps(
                    STEPS_MIN,
                    "Simplify the schema or its patterns, or send smaller records and batches");
    private long payloads;
    private long bytes;

    /// Returns the steps for a payload that is alone in its batch.
    public static Steps forOne(int payloadBytes) {
        var budget = new PayloadBudget();
        budget.add(payloadBytes);
        return budget.steps;
    }

    public Steps steps() {
        return steps;
    }

    /// Raises the limit for the next payload.
    public void add(int payloadBytes) {
        payloads++;
        bytes += payloadBytes;
        steps.setLimit(
                Math.min(
                        STEPS_MIN + STEPS_PER_PAYLOAD * payloads + STEPS_PER_BYTE * bytes,
                        LARGE_BATCH_STEPS + LARGE_BATCH_STEPS_PER_BYTE * bytes));
    }
}
