package dev.odradek.broker.training;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import kafka.Kafka;

/// Runs the training: `TrainingRun <brokers> [<command>...]`. The system property
/// `odradek.training.directory` names an empty directory for the data. The process exits on its
/// own, with status 0 on success and 1 otherwise.
public final class TrainingRun {
    /// Enough to load the classes of every codec. With more, the JVM would record the types of the
    /// built-in client in the profiles of the node's code.
    private static final int ROUNDS = 8;

    private TrainingRun() {}

    /// @param args the number of brokers (1 or 2), and optionally a command that sends more
    ///   traffic; the node's address is appended to that command
    @SuppressWarnings("SystemOut") // the output belongs to the build, not to a node's log
    public static void main(String[] args) {
        int status;
        try {
            Path directory = Path.of(System.getProperty("odradek.training.directory"));
            List<String> command = List.of(args).subList(1, args.length);
            status = train(directory, Integer.parseInt(args[0]), command);
        } catch (IOException | InterruptedException e) {
            System.out.println("The training run failed: " + e);
            status = 1;
        }
        System.exit(status);
    }

    private static int train(Path directory, int brokers, List<String> command)
            throws IOException, InterruptedException {
        List<Integer> ports = freePorts();
        String address = "127.0.0.1:" + ports.get(0);
        String controller = "127.0.0.1:" + ports.get(1);
        int httpPort = ports.get(2);
        Path data = directory.resolve("data");
        // The node serves on its own threads.
        Kafka.main(
                new String[] {
                    "--quick-start",
                    data.toString(),
                    "--override=listeners=PLAINTEXT://" + address + ",CONTROLLER://" + controller,
                    "--override=controller.quorum.bootstrap.servers=" + controller,
                    "--override=offsets.topic.num.partitions=2",
                    "--override=transaction.state.log.num.partitions=2",
                    "--override=transaction.state.log.replication.factor=" + brokers,
                    "--override=odradek.http.port=" + httpPort,
                });
        try (var client = new TrainingClient(ports.getFirst())) {
            new TrainingTraffic(client, ROUNDS).send();
        }
        TrainingHttpTraffic.send(httpPort);
        if (brokers == 1) {
            return run(command, address);
        }
        Process peer = TrainingPeer.start(directory, data, controller);
        try {
            return run(command, address);
        } finally {
            // The node would otherwise wait for its follower when it stops.
            peer.destroy();
            peer.waitFor();
        }
    }

    private static int run(List<String> command, String address)
            throws IOException, InterruptedException {
        if (command.isEmpty()) {
            return 0;
        }
        var line = new ArrayList<>(command);
        line.add(address);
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
