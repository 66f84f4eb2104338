package dev.odradek.compat.harness;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// A non-Java client that runs as a separate process.
public enum ForeignClient {
    /// The command-line client based on librdkafka.
    KCAT {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4", "zstd");
        }

        @Override
        public void produce(Node node, String topic, String codec, Path folder, int partitions) {
            // A kcat process writes to a single partition, so the workload takes one per partition.
            for (int partition = 0; partition < partitions; partition++) {
                run(
                        node,
                        "produce-" + codec + "-" + partition,
                        "kcat",
                        "-P",
                        "-b",
                        node.bootstrap(),
                        "-t",
                        topic,
                        "-p",
                        Integer.toString(partition),
                        "-z",
                        codec,
                        "-X",
                        "acks=all",
                        "-X",
                        "enable.idempotence=true",
                        "-l",
                        NumberedLines.file(folder, partition).toString());
            }
        }

        @Override
        public Path consume(Node node, String topic, String group, long count) {
            return run(
                    node,
                    "consume-" + topic,
                    "kcat",
                    "-b",
                    node.bootstrap(),
                    "-q",
                    "-c",
                    Long.toString(count),
                    "-X",
                    "auto.offset.reset=earliest",
                    "-f",
                    "%p %s\\n",
                    "-G",
                    group,
                    topic);
        }

        @Override
        public void require() {
            requireCommand("kcat", "apt-get install kcat", "kcat", "-V");
        }
    },
    /// python3-confluent-kafka, with the distribution's Python.
    CONFLUENT_PYTHON {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4", "zstd");
        }

        @Override
        List<String> program() {
            return List.of(PYTHON, resource("confluent_client.py"));
        }

        @Override
        public void require() {
            requireCommand(
                    "python3-confluent-kafka",
                    "apt-get install python3-confluent-kafka",
                    PYTHON,
                    "-c",
                    "from confluent_kafka import Producer");
        }
    },
    KAFKAJS {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4", "zstd");
        }

        @Override
        List<String> program() {
            return List.of(NodeJs.binary().toString(), resource("kafkajs-client.mjs"));
        }

        @Override
        public void require() {
            NodeJs.require("kafkajs");
        }
    },
    PLATFORMATIC {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4", "zstd");
        }

        @Override
        List<String> program() {
            return List.of(NodeJs.binary().toString(), resource("platformatic-client.mjs"));
        }

        @Override
        public void require() {
            NodeJs.require("@platformatic/kafka");
        }
    },
    SARAMA {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4");
        }

        @Override
        List<String> program() {
            return GoClients.program("sarama");
        }

        @Override
        public void require() {
            GoClients.require();
        }
    },
    KAFKA_GO {
        @Override
        public List<String> codecs() {
            return List.of("none", "gzip", "snappy", "lz4");
        }

        @Override
        List<String> program() {
            return GoClients.program("kafka-go");
        }

        @Override
        public void require() {
            GoClients.require();
        }
    };

    static final String PYTHON = "/usr/bin/python3";
    private static final Duration RUN_TIMEOUT = Duration.ofMinutes(4);

    /// Returns the codecs that the client supports, including `none`.
    public abstract List<String> codecs();

    /// Skips the test if the client is not installed.
    public abstract void require();

    /// Produces the lines that [NumberedLines] wrote to a directory, with acks=all, and returns
    /// when all are acknowledged.
    public void produce(Node node, String topic, String codec, Path folder, int partitions) {
        run(
                node,
                "produce-" + codec,
                script("produce", node.bootstrap(), topic, codec, folder.toString()));
    }

    /// Reads `count` records as the only member of a group, commits and leaves.
    ///
    /// @return a file with a line `<partition> <value>` for each record, in the order of reading
    public Path consume(Node node, String topic, String group, long count) {
        return run(
                node,
                "consume-" + topic,
                script("consume", node.bootstrap(), topic, group, Long.toString(count)));
    }

    /// Copies at least `count` records between topics, in transactions that also commit the
    /// consumer's offsets. If `killed` is set, the client exits in the middle of the next
    /// transaction.
    ///
    /// @return the number of records copied
    public long copy(Node node, String from, String to, long count, boolean killed) {
        Path copied =
                run(
                        node,
                        "copy-" + count,
                        script(
                                "copy",
                                node.bootstrap(),
                                from,
                                to,
                                Long.toString(count),
                                Boolean.toString(killed)));
        try {
            return Long.parseLong(Files.readString(copied).strip());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// Authenticates with each set of credentials in a file and produces one record.
    ///
    /// @param logins a JSON list of `name`, `bootstrap`, `ca` (the trusted certificate) and either
    ///   `own` (a certificate and its key) or `mechanism`, `user` and `password`
    /// @return one line per entry: `<name>: acknowledged`, or the error
    public List<String> logins(Node node, String topic, Path logins) {
        Path outcomes = run(node, "logins", script("logins", topic, logins.toString()));
        try {
            return Files.readAllLines(outcomes);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /// The command that runs the client's script.
    List<String> program() {
        throw new AssertionError(this + " has no script");
    }

    private String[] script(String... arguments) {
        var command = new ArrayList<>(program());
        command.addAll(List.of(arguments));
        return command.toArray(new String[0]);
    }

    private static Path run(Node node, String name, String... command) {
        try (Child child =
                Child.start(
                        node.directory(),
                        name,
                        Map.of("CLIENTS", NodeJs.folder().toString()),
                        List.of(command))) {
            int status = child.awaitExit(RUN_TIMEOUT);
            if (status != 0) {
                throw new AssertionError(
                        String.join(" ", command)
                                + " exited with status "
                                + status
                                + "\n"
                                + child.printed());
            }
        }
        return node.directory().resolve(name + ".out");
    }

    /// Returns the path of a client script in the test resources.
    public static String resource(String name) {
        return Home.checkout()
                .resolve("compat-tests/src/test/resources/clients")
                .resolve(name)
                .toString();
    }

    static void requireCommand(String tool, String install, String... command) {
        try {
            Process process =
                    new ProcessBuilder(command)
                            .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                            .redirectError(ProcessBuilder.Redirect.DISCARD)
                            .start();
            if (process.waitFor(30, TimeUnit.SECONDS) && process.exitValue() == 0) {
                return;
            }
            process.destroyForcibly();
        } catch (IOException _) {
            // Not installed; reported below.
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        Requirement.missing(tool, install);
    }
}
