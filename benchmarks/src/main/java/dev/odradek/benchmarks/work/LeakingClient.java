package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.load.BlockingClient;
import dev.odradek.benchmarks.load.StateRequests;
import dev.odradek.benchmarks.load.Topic;
import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.FigureUnit;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Node;
import dev.odradek.wire.message.Apis;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executors;

/// Offers a node with a heap of 96 MiB ever new producers or groups, while one producer and one
/// group keep working. The figure is the number of entries that were offered until those two saw an
/// error. It is the whole number only if they also work after `kill -9` and a restart.
///
/// @param entries the number of producer entries or offsets, before scaling
public record LeakingClient(String name, Leak leak, int entries) implements Stage {
    private static final int HEAP_MIB = 96;
    private static final int PARTITIONS = 250;

    /// Each request has one entry for each partition, and a connection of its own. A node that
    /// delays new producers would otherwise take hours to receive them all.
    private static final int REQUESTS_PER_ROUND = 200;

    private static final int ENTRIES_PER_ROUND = REQUESTS_PER_ROUND * PARTITIONS;
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /// Kafka's default buffer is larger than the heap.
    private static final Map<String, String> SETTINGS =
            Map.of("log.cleaner.dedupe.buffer.size", "2097152");

    public enum Leak {
        PRODUCERS,
        OFFSETS
    }

    @Override
    public boolean warmsUpClients() {
        return true;
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress) {
        progress.stepStarted(name);
        long total = pace.scaled(entries, ENTRIES_PER_ROUND);
        try (Node node = peer.node("bench-" + peer.key(), SETTINGS)) {
            peer.configureJvm(node, HEAP_MIB, List.of("-XX:+ExitOnOutOfMemoryError"));
            try (var broker =
                    new MeasuredBroker(peer, round, pace, findings, node.start(peer.kind()))) {
                Topic leaked = broker.create("leaked", PARTITIONS);
                var existing = new ExistingClients(broker.create("existing", 1));
                Await.within(TIMEOUT).until("the existing clients are served", existing::areServed);
                long offered = 0;
                while (offered < total && leakRound(leaked, offered) && existing.areServed()) {
                    offered += ENTRIES_PER_ROUND;
                }
                if (offered >= total) {
                    node.kill().start(peer.kind());
                    Await.within(TIMEOUT)
                            .until("the existing clients are served again", existing::areServed);
                }
                broker.recordFigure(
                        name,
                        "entries",
                        "offered without an error for other clients",
                        FigureUnit.ENTRIES,
                        (double) offered);
            }
        }
    }

    /// Returns false if the node has not responded to each request. It may reject them.
    private boolean leakRound(Topic topic, long firstId) {
        try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            var responses = new ArrayList<CompletableFuture<Void>>();
            for (int i = 0; i < REQUESTS_PER_ROUND; i++) {
                // One at a time, because a full listen backlog makes a client wait for long.
                var client = new BlockingClient(topic.port(0));
                client.call(Apis.METADATA, StateRequests.brokers());
                long id = 1 + firstId + i;
                responses.add(
                        CompletableFuture.runAsync(() -> leakAndClose(client, topic, id), threads));
            }
            responses.forEach(CompletableFuture::join);
            return true;
        } catch (IOException | CompletionException _) {
            return false;
        }
    }

    private void leakAndClose(BlockingClient client, Topic topic, long id) {
        try (client) {
            switch (leak) {
                case PRODUCERS -> client.call(Apis.PRODUCE, StateRequests.produce(topic, id, 0));
                case OFFSETS ->
                        client.call(
                                Apis.OFFSET_COMMIT, StateRequests.commit(topic, "leaked-" + id));
            }
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private static final class ExistingClients {
        private final Topic topic;
        private int sequence;

        ExistingClients(Topic topic) {
            this.topic = topic;
        }

        /// Writes a record and commits an offset.
        boolean areServed() {
            try (var client = new BlockingClient(topic.port(0))) {
                client.call(Apis.FIND_COORDINATOR, StateRequests.findCoordinator("existing"));
                var written = client.call(Apis.PRODUCE, StateRequests.produce(topic, 0, sequence));
                if (written.responses().getFirst().partitionResponses().getFirst().errorCode()
                        != 0) {
                    return false;
                }
                sequence++;
                var committed =
                        client.call(Apis.OFFSET_COMMIT, StateRequests.commit(topic, "existing"));
                return committed.topics().getFirst().partitions().getFirst().errorCode() == 0;
            } catch (IOException _) {
                return false;
            }
        }
    }
}
