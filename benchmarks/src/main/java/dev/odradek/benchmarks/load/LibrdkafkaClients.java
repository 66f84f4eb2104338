package dev.odradek.benchmarks.load;

import dev.odradek.compat.harness.Home;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.function.Function;

/// The librdkafka clients of a [NumberedTraffic], which run in `benchmarks/librdkafka.py`.
final class LibrdkafkaClients implements NumberedTraffic.Clients {
    /// The distribution's Python, which has its package python3-confluent-kafka.
    private static final String PYTHON = "/usr/bin/python3";

    private final Function<String, RecordFates> fates;
    private final Process process;
    private final BufferedWriter commands;

    /// @param fates returns those of the producer with this `acks`
    LibrdkafkaClients(String bootstrap, String topic, Function<String, RecordFates> fates) {
        this.fates = fates;
        String script = Home.checkout().resolve("benchmarks/librdkafka.py").toString();
        try {
            process =
                    new ProcessBuilder(PYTHON, script, bootstrap, topic)
                            .redirectError(Home.work().resolve("librdkafka.log").toFile())
                            .start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        commands = process.outputWriter();
        Thread.ofPlatform()
                .daemon()
                .name("librdkafka-events")
                .start(() -> process.inputReader().lines().forEach(this::onEvent));
    }

    static boolean isInstalled() {
        try {
            var check = new ProcessBuilder(PYTHON, "-c", "import confluent_kafka");
            return check.start().onExit().join().exitValue() == 0;
        } catch (IOException _) {
            return false;
        }
    }

    @Override
    public void send(String acks, int number) {
        try {
            commands.write(acks + " " + number + "\n");
            commands.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void onEvent(String line) {
        String[] words = line.split(" ", -1);
        int number = Integer.parseInt(words[2]);
        if (words[0].equals("received")) {
            fates.apply(words[1]).onReceived(number, System.nanoTime());
        } else {
            fates.apply(words[1]).onResult(number, words[0].equals("acknowledged"));
        }
    }

    /// Unlike [Process#destroy], leaves the output open for the thread that reads it.
    @Override
    public void close() {
        process.toHandle().destroyForcibly();
    }
}
