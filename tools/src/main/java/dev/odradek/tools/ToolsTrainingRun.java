package dev.odradek.tools;

import java.io.ByteArrayInputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.common.utils.internals.Exit;
import org.apache.kafka.tools.ConfigCommand;
import org.apache.kafka.tools.ConsoleProducer;
import org.apache.kafka.tools.GetOffsetShell;
import org.apache.kafka.tools.TopicCommand;
import org.apache.kafka.tools.consumer.ConsoleConsumer;
import org.apache.kafka.tools.consumer.group.ConsumerGroupCommand;

/// Runs the most commonly used tools: `ToolsTrainingRun <node address>`. Exits with status 1 if any
/// of them failed.
public final class ToolsTrainingRun {
    private static final String TOPIC = "first";

    private ToolsTrainingRun() {}

    /// The main method of a tool.
    @FunctionalInterface
    private interface Tool {
        void main(String[] args) throws Exception;
    }

    /// @param args the address of a new node
    public static void main(String[] args) throws Exception {
        String node = args[0];
        var status = new AtomicInteger();
        // A tool calls exit as its last step, so after a success there is nothing left to stop.
        Exit.setExitProcedure((exitCode, _) -> status.compareAndSet(0, exitCode));
        System.setOut(
                new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
        System.setIn(new ByteArrayInputStream("one\ntwo\n".getBytes(StandardCharsets.UTF_8)));

        run(TopicCommand::main, node, "--create", "--topic", TOPIC);
        run(TopicCommand::main, node, "--list");
        run(TopicCommand::main, node, "--describe");
        run(ConsoleProducer::main, node, "--topic", TOPIC);
        String[] consume = {"--topic", TOPIC, "--from-beginning", "--max-messages", "2"};
        run(ConsoleConsumer::main, node, consume);
        run(ConsumerGroupCommand::main, node, "--describe", "--all-groups");
        run(ConfigCommand::main, node, "--describe", "--entity-type", "topics");
        run(GetOffsetShell::main, node, "--topic", TOPIC);
        System.exit(status.get());
    }

    private static void run(Tool tool, String node, String... rest) throws Exception {
        String[] args = new String[rest.length + 2];
        args[0] = "--bootstrap-server";
        args[1] = node;
        System.arraycopy(rest, 0, args, 2, rest.length);
        tool.main(args);
    }
}
