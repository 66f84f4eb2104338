package dev.odradek.broker.sizes;

import static dev.odradek.broker.sizes.Calls.each;
import static dev.odradek.broker.sizes.Population.PARTITIONS_PER_TOPIC;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.RunningCluster;
import dev.odradek.broker.sizes.Wire.Call;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeProducersRequest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Lets many clients request large responses from a node whose heap is half full, and never read
/// them. They must stay within their user's shares, and the node must go on serving a producer.
@Tag("long")
class UnreadResponsesHeapTest {
    private static final int HEAP_MB = 128;
    private static final int CLIENTS = 30;
    private static final int PIPELINED = 90;

    /// One user may take an eighth of the heap for requests, and a quarter for responses.
    private static final long USER_SHARES_BYTES = (HEAP_MB << 20) / 8 * 3;

    @TempDir private Path root = Path.of("");

    private interface Scenario {
        /// Returns the requests of each client.
        IntFunction<List<Call<?>>> requests(Population population);
    }

    /// Waits until the node has dealt with the clients.
    private interface Reaction {
        void await(List<Wire> clients) throws Exception;
    }

    /// The order of the partitions makes each response different. Together they exceed the share,
    /// so the node must close some clients to serve the others.
    @Test
    void survivesDescriptionsOfAllProducers() throws Exception {
        survives(
                population ->
                        client -> {
                            var partitions =
                                    new ArrayList<>(each(0, PARTITIONS_PER_TOPIC, index -> index));
                            Collections.rotate(partitions, client);
                            return List.of(describeProducers(population.localTopics(), partitions));
                        },
                _ ->
                        RunningCluster.await(
                                "the node has closed a client, or has exited",
                                this::hasClosedOrExited));
    }

    /// Requests with few keys do not take turns. But a connection starts none while a response is
    /// unsent, so the node closes a client only if too many responses are being built at once.
    @Test
    void survivesPipelinedDescriptionsOfFewPartitions() throws Exception {
        survives(
                _ -> client -> Collections.nCopies(PIPELINED, describeFewPartitions(client)),
                clients -> {
                    int served = 0;
                    for (Wire client : clients) {
                        served += client.getsResponse() ? 1 : 0;
                    }
                    assertThat(served).isPositive();
                });
    }

    private boolean hasClosedOrExited() throws IOException {
        return Files.readString(root.resolve("output"))
                .matches("(?s).*(Closing connection|OutOfMemory).*");
    }

    private static Call<?> describeFewPartitions(int first) {
        return describeProducers(
                List.of(Population.localTopic(0)),
                each(0, 8, index -> (first + index) % PARTITIONS_PER_TOPIC));
    }

    private static Call<?> describeProducers(List<String> topics, List<Integer> partitions) {
        var request = new DescribeProducersRequest();
        for (String topic : topics) {
            request.topics()
                    .add(
                            new DescribeProducersRequest.TopicRequest()
                                    .name(topic)
                                    .partitionIndexes(partitions));
        }
        return new Call<>(Apis.DESCRIBE_PRODUCERS, 0, request);
    }

    private void survives(Scenario scenario, Reaction reaction) throws Exception {
        Site site = Site.in(root);
        var clients = new ArrayList<Wire>();
        try (var node = SizedProcess.withHeap(site, HEAP_MB);
                var population = new Population(site)) {
            node.fillHalf(population, HEAP_MB);
            IntFunction<List<Call<?>>> requests = scenario.requests(population);
            long idleBytes = node.liveBytes();
            try (var producer = new SteadyProducer(site)) {
                for (int i = 0; i < CLIENTS; i++) {
                    clients.add(Wire.withoutReading(site.port()));
                    clients.getLast().sendAll(requests.apply(i));
                }
                reaction.await(clients);
                long before = producer.acknowledged();
                RunningCluster.await(
                        "the producer goes on", () -> producer.acknowledged() > before);
            }
            assertThat(node.liveBytes() - idleBytes).isLessThan(USER_SHARES_BYTES);
        } finally {
            for (Wire client : clients) {
                client.close();
            }
        }
    }
}
