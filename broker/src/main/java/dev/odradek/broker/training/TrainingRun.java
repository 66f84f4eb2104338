package dev.odradek.broker.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import kafka.Kafka;

/// Runs the training: `TrainingRun <directory> [<command>...]`. The process exits on its own, with
/// status 0 on success and 1 otherwise.
public final class TrainingRun {
    private static final int ROUNDS = 300;

    private TrainingRun() {}

    /// @param args an empty or absent directory for the node's data, optionally followed by a
    ///   command that replaces the built-in traffic; the node's address is appended to that command
    @SuppressWarnings("SystemOut") // the output belongs to the build, not to a node's log
    public static void main(String[] args) {
        int status = 0;
        try {
            List<Integer> ports = freePorts();
            int port = ports.getFirst();
            int controllerPort = ports.get(1);
            int httpPort = ports.getLast();
            Kafka.main(
                    new String[] {
                        "--quick-start",
                        args[0],
                        "--override=listeners=PLAINTEXT://127.0.0.1:"
                                + port
                                + ",CONTROLLER://127.0.0.1:"
                                + controllerPort,
                        "--override=controller.quorum.bootstrap.servers=127.0.0.1:"
                                + controllerPort,
                        "--override=offsets.topic.num.partitions=2",
                        "--override=odradek.http.port=" + httpPort,
                    });
            // The node is now serving on its own threads.
            if (args.length > 1) {
                status = run(Arrays.asList(args).subList(1, args.length), port);
            } else {
                try (var client = new TrainingClient(port)) {
                    new TrainingTraffic(client, ROUNDS).send();
                }
                TrainingHttpTraffic.send(httpPort);
            }
        } catch (IOException | InterruptedException e) {
            System.out.println("The training run failed: " + e);
            status = 1;
        }
        System.exit(status);
    }

    private static int run(List<String> command, int port)
            throws IOException, InterruptedException {
        var line = new ArrayList<>(command);
        line.add("127.0.0.1:" + port);
        return new ProcessBuilder(line).inheritIO().start().waitFor();
    }

    /// Returns three free ports. All three are bound at the same time, because the OS may assign a
    /// released port again.
    private static List<Integer> freePorts() throws IOException {
        InetAddress loopback = InetAddress.getLoopbackAddress();
        try (var first = new ServerSocket(0, 1, loopback);
                var second = new ServerSocket(0, 1, loopback);
                var third = new ServerSocket(0, 1, loopback)) {
            return List.of(first.getLocalPort(), second.getLocalPort(), third.getLocalPort());
        }
    }
}
