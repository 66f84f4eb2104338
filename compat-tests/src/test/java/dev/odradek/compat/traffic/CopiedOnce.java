package dev.odradek.compat.traffic;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.NumberedTopic;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/// Verifies that an application copies a topic exactly once, by killing first the application and
/// then the broker in the middle of the copy.
public final class CopiedOnce {
    /// The topic that is copied. It holds the records of a [NumberedTopic].
    public static final String ORIGINAL = "original";

    /// The partition count of both the original and the copy.
    public static final int PARTITIONS = 2;

    private static final int RECORDS = 30_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    private CopiedOnce() {}

    /// @param node a new node, which this method formats and starts
    /// @param copy the topic to which the application writes
    /// @param launch starts the application with the given process name
    /// @throws AssertionError if a record in the copy is missing, duplicated or out of order
    public static void acrossKills(
            Node node, Kind kind, String copy, Function<String, Child> launch) {
        node.format(kind).start(kind);
        var topics = new Topics(node.bootstrap());
        var original = new NumberedTopic(node.bootstrap(), ORIGINAL, PARTITIONS, RECORDS);
        var copied = original.copiedTo(copy);
        topics.create(ORIGINAL, PARTITIONS, Map.of());
        topics.create(copy, PARTITIONS, Map.of());

        original.write(0, RECORDS / 3);
        try (Child killed = launch.apply("killed")) {
            awaitMore(topics, copy, 0, killed);
        }
        try (Child application = launch.apply("application")) {
            long before = topics.end(copy, 0);
            original.write(RECORDS / 3, RECORDS / 3);
            awaitMore(topics, copy, before, application);
            node.kill().start(kind);
            original.write(RECORDS / 3 * 2, RECORDS / 3);
            copied.checkCommitted();
            application.terminate(TIMEOUT);
        }
        copied.checkCommitted();
    }

    /// Waits until more is written to the copy, committed or not.
    private static void awaitMore(Topics topics, String copy, long before, Child application) {
        Await.within(TIMEOUT)
                .everyMs(5)
                .showing(application::printed)
                .until("more copies", () -> topics.end(copy, 0) > before);
    }
}
