package dev.odradek.compat.harness;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Serves the console's pages for a fake cluster from `console/stub.mjs`, which has 10,000 topics
/// and every kind of problem at once.
public final class ConsoleStub implements AutoCloseable {
    private static final String PAGES =
            "broker/console/target/classes/dev/odradek/broker/console/web";

    private final int port;
    private final Child process;

    private ConsoleStub(int port, Child process) {
        this.port = port;
        this.process = process;
    }

    public static ConsoleStub start() {
        int port = Ports.free();
        Path checkout = Home.checkout();
        var command =
                List.of(
                        NodeJs.binary().toString(),
                        checkout.resolve(Browser.SCRIPTS).resolve("stub.mjs").toString(),
                        Integer.toString(port),
                        checkout.resolve(PAGES).toString());
        Child process = Child.start(Home.work().resolve("console-stub"), "stub", Map.of(), command);
        process.awaitOutput(
                "the stub to listen", out -> out.contains("listening"), Duration.ofSeconds(60));
        return new ConsoleStub(port, process);
    }

    public String address() {
        return "http://127.0.0.1:" + port;
    }

    @Override
    public void close() {
        process.close();
    }
}
