package dev.odradek.broker.console;

import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.partition.BrokerMeters;
import dev.odradek.broker.partition.Partitions;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.util.List;
import java.util.Random;

/// What the console's pages can ask for, for tests that go through all of it.
public final class OperationTable {
    private OperationTable() {}

    /// @param needs as in `DESCRIBE TOPIC`
    public record Row(String path, boolean isPost, List<String> needs) {}

    /// Nobody asks them for anything.
    @SuppressWarnings("NullAway") // what only answers need is left out
    public static List<Row> rows() {
        var clock = new SimClock();
        var tasks = new SimTasks(clock, new Random(1));
        var queue = tasks.queue("test", 10);
        var node =
                new ConsoleNode(
                        1,
                        "",
                        "",
                        "",
                        () -> ClusterImage.EMPTY,
                        () -> 1,
                        null,
                        new Partitions(),
                        (_, _) -> {},
                        new BrokerMeters(clock),
                        null,
                        null,
                        () -> 0,
                        () -> 0,
                        clock);
        var access = TestAccess.of(true, clock, queue);
        var means =
                new ConsoleOperations.Means(
                        new RequestDispatcher(),
                        null,
                        "",
                        tasks.pool("test", 1),
                        queue,
                        _ -> {},
                        _ -> false,
                        new Random(1));
        return ConsoleOperations.all(node, access, means).stream()
                .map(each ->
                        new Row(
                                each.path(),
                                each.isPost(),
                                each.declaredPermissions().stream()
                                        .map(right -> right.operation() + " " + right.resource())
                                        .toList()))
                .toList();
    }
}
