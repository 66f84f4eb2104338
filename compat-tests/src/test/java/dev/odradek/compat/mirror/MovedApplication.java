package dev.odradek.compat.mirror;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.traffic.CopiedOnce;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;

/// Verifies that an application copies a topic exactly once, although it moves from Kafka to
/// Odradek halfway.
public final class MovedApplication {
    private static final int RECORDS = 3_000;

    /// The number of records that the application finds in the source.
    public static final int THIRD = RECORDS / 3;

    private MovedApplication() {}

    /// @param copy the topic to which the application copies [CopiedOnce#ORIGINAL]
    /// @param launch starts the application as a client of the node
    /// @param shutDown stops the application, which has committed all its output
    public static void check(
            String name, String copy, Function<Node, Child> launch, Consumer<Child> shutDown)
            throws IOException {
        try (var source =
                        SourceCluster.withZooKeeper(name + "-source", SourceCluster.LAST_OF_2, 1);
                var target = Node.create(name + "-target", Map.of());
                var operator = new Operator(source, target.bootstrap())) {
            source.start();
            target.format(Kind.ODRADEK).start(Kind.ODRADEK);
            var topics = new Topics(source.bootstrap());
            topics.create(CopiedOnce.ORIGINAL, CopiedOnce.PARTITIONS, Map.of());
            topics.create(copy, CopiedOnce.PARTITIONS, Map.of());
            // The input starts above offset 0, so that a mirror with new offsets would fail.
            NumberedTopic before = input(source.broker(1), THIRD);
            before.write();
            for (int partition = 0; partition < CopiedOnce.PARTITIONS; partition++) {
                topics.deleteRecords(CopiedOnce.ORIGINAL, partition, THIRD / CopiedOnce.PARTITIONS);
            }
            before.write();
            operator.follow(Operator.COPY);
            try (Child application = launch.apply(source.broker(1))) {
                awaitOutput(before.copiedTo(copy), application);
                before.copiedTo(copy).checkCommitted();
                shutDown.accept(application);
            }
            before.write(THIRD, THIRD);

            operator.switchClients();
            source.kill();

            NumberedTopic after = input(target, RECORDS);
            after.write(2 * THIRD, THIRD);
            try (Child application = launch.apply(target)) {
                awaitOutput(after.copiedTo(copy), application);
                after.copiedTo(copy).checkCommitted();
                shutDown.accept(application);
            }
            after.copiedTo(copy).checkCommitted();
        }
    }

    private static void awaitOutput(NumberedTopic copy, Child application) {
        var topics = new Topics(copy.bootstrap());
        Await.within(Duration.ofMinutes(5))
                .everyMs(1_000)
                .showing(application::printed)
                .until(
                        "the output",
                        () -> topics.end(copy.name(), 0) >= copy.records() / copy.partitions());
    }

    private static NumberedTopic input(Node node, int records) {
        return new NumberedTopic(
                node.bootstrap(), CopiedOnce.ORIGINAL, CopiedOnce.PARTITIONS, records);
    }
}
