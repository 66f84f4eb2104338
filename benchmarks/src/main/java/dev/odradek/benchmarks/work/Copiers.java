package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Node;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/// Runs a peer's copier for one topic: `odradek-mirror.sh`, or MirrorMaker 2 for Apache Kafka.
record Copiers(Peer peer, Node source, Node target, String topic) {
    private static final String MIRROR_MAKER =
            """
            clusters=old,new
            old.bootstrap.servers=%s
            new.bootstrap.servers=%s
            old->new.enabled=true
            old->new.topics=%s
            replication.policy.class=org.apache.kafka.connect.mirror.IdentityReplicationPolicy
            tasks.max=%d
            emit.heartbeats.enabled=false
            old.consumer.max.poll.records=2000
            old.consumer.receive.buffer.bytes=-1
            new.producer.compression.type=zstd
            new.producer.batch.size=262144
            new.producer.linger.ms=20
            new.producer.send.buffer.bytes=-1
            # The worker must stay in its group while it is suspended.
            new.session.timeout.ms=120000
            new.rebalance.timeout.ms=120000
            replication.factor=1
            checkpoints.topic.replication.factor=1
            heartbeats.topic.replication.factor=1
            offset-syncs.topic.replication.factor=1
            offset.storage.replication.factor=1
            status.storage.replication.factor=1
            config.storage.replication.factor=1
            """;

    Child start() {
        if (peer.isOdradek()) {
            return mirror("run", "--topics", topic);
        }
        int tasks = Runtime.getRuntime().availableProcessors();
        String settings =
                MIRROR_MAKER.formatted(source.bootstrap(), target.bootstrap(), topic, tasks);
        return launch("mirror-maker", "connect-mirror-maker.sh", Stream.of(write("mm2", settings)));
    }

    /// Makes Odradek's mirror writable.
    void stopNow() throws MeasurementRejectedException {
        try (Child stop = mirror("stop", "--topics", topic, "--now")) {
            if (stop.awaitExit(Duration.ofMinutes(2)) != 0) {
                throw new MeasurementRejectedException("stop --now failed: " + stop.printed());
            }
        }
    }

    private Child mirror(String... command) {
        Stream<String> clusters =
                Stream.of(
                        "--source", write("source", "bootstrap.servers=" + source.bootstrap()),
                        "--target", write("target", "bootstrap.servers=" + target.bootstrap()));
        return launch(command[0], "odradek-mirror.sh", Stream.concat(clusters, Stream.of(command)));
    }

    private Child launch(String name, String script, Stream<String> arguments) {
        List<String> command =
                Stream.concat(Stream.of(peer.home() + "/bin/" + script), arguments).toList();
        return Child.start(
                target.directory(), name, Map.of("LOG_DIR", target.logs().toString()), command);
    }

    private String write(String name, String properties) {
        try {
            return Files.writeString(target.directory().resolve(name + ".properties"), properties)
                    .toString();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
