package dev.odradek.broker.console;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.config.file.QuickStart;
import dev.odradek.broker.console.cluster.ConsoleNode;
import dev.odradek.broker.dispatch.RequestDispatcher;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import java.nio.file.Path;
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
        var config = BrokerConfig.of(QuickStart.properties(Path.of("unused"), List.of()));
        var environment = new NodeEnvironment(clock, tasks, null, new Random(1));
        var context =
                new NodeContext(
                        config,
                        null,
                        environment,
                        "",
                        null,
                        null,
                        new RequestDispatcher(),
                        null,
                        null,
                        null,
                        queue,
                        null,
                        _ -> {});
        var node = new ConsoleNode(context, null, (_, _) -> {}, null);
        var access = TestAccess.of(true, clock, queue);
        var means = new ConsoleOperations.Dependencies(tasks.pool("test", 1), _ -> {}, _ -> false);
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
