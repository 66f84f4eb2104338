package dev.odradek.broker.sizes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.RunningNode;
import dev.odradek.broker.sizes.Wire.Call;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.ApiVersionsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListGroupsRequest;
import dev.odradek.wire.message.ListTransactionsRequest;
import dev.odradek.wire.message.ProduceResponse;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Leaks more state than a small heap can hold into a node with the default limits, and then kills
/// and restarts it. An existing producer, group and transactional ID must see no error.
/// `-Dodradek.sizes.leaked=<n>` sets the number of entries of each kind.
@Tag("long")
class LeakedStateHeapTest {
    private static final int HEAP_MB = 96;
    private static final int ENTRIES = Integer.getInteger("odradek.sizes.leaked", 300_000);
    private static final int ENTRIES_PER_ROUND = 100_000;
    private static final int OFFSETS_PER_GROUP = 100;
    private static final String LEAKED = "leaked";
    private static final String OLD = "old";

    /// With this many partitions and connections, even the longest delay is not enough, and the
    /// test need not wait for entries to become idle.
    private static final int PARTITIONS = 250;

    private static final int CONNECTIONS = ENTRIES_PER_ROUND / PARTITIONS;

    /// The state of a coordinator, with the number of entries that each request counts as.
    enum Leak {
        OFFSETS(OFFSETS_PER_GROUP),
        GROUPS(1),
        CONSUMER_GROUPS(10),
        SHARE_GROUPS(10),
        STREAMS_GROUPS(10),
        TRANSACTIONAL_IDS(1);

        private final int entries;

        Leak(int entries) {
            this.entries = entries;
        }

        Call<?> call(int number) {
            String id = new Uuid(1, number).toString();
            return switch (this) {
                case OFFSETS, GROUPS -> Calls.commit(id, List.of(LEAKED), entries);
                case CONSUMER_GROUPS -> Calls.joinConsumerGroup(id, id, OLD);
                case SHARE_GROUPS -> Calls.joinShareGroup(id, id, OLD);
                case STREAMS_GROUPS -> Calls.joinStreamsGroup(id, id, OLD);
                case TRANSACTIONAL_IDS -> Calls.initProducer(id);
            };
        }
    }

    private final Path root;
    private final Site site;
    private int sequence;

    LeakedStateHeapTest(@TempDir Path root) throws IOException {
        this.root = root;
        this.site = Site.in(root);
    }

    @ParameterizedTest
    @EnumSource
    void outlivesLeakedCoordinatorState(Leak leak) throws Exception {
        try (SizedProcess node = start()) {
            long emptyBytes = node.liveBytes();
            leak(leak);
            assertHeapAgreesWithLimit(leak.name(), node.liveBytes() - emptyBytes, 1);
            restart(node);
            try (Wire wire = site.connect()) {
                assertThat(wire.succeeds(leak.call(-1))).isFalse();
            }
        }
    }

    @Test
    void outlivesLeakedProducersAndOffsets() throws Exception {
        try (SizedProcess node = start()) {
            long emptyBytes = node.liveBytes();
            leak(Leak.OFFSETS);
            leakProducers();
            assertHeapAgreesWithLimit("OFFSETS and producers", node.liveBytes() - emptyBytes, 2.25);
            assertThat(site.get(site.page("/metrics")).body())
                    .containsPattern("odradek_server_coordinatorstate_rejectedrequests.* [1-9]")
                    .containsPattern("odradek_log_producerstate_delayedrequests.* [1-9]")
                    .containsPattern("odradek_log_producerstate_allowsduplicates.* 1");
            assertThat(site.get(site.page("/console/api/overview")).body())
                    .contains("COORDINATOR_STATE_FULL", "PRODUCER_STATE_DROPPED");
            restart(node);
        }
        for (String event : List.of("Rejected the new group", "Delaying the requests")) {
            assertThat(Files.readString(root.resolve("output")))
                    .containsPattern(event + ".*User:ANONYMOUS.*client IDs \"sizes\".*127.0.0.1");
        }
    }

    @Test
    void startsWithASnapshotThatIsLargerThanTheHeap() throws Exception {
        int producers = 2_500_000;
        try (SizedProcess node = start()) {
            node.kill();
            Path directory = root.resolve("data").resolve(LEAKED + "-0");
            if (!Files.exists(directory)) {
                directory = root.resolve("more-data").resolve(LEAKED + "-0");
            }
            Files.deleteIfExists(directory.resolve("%020d.log".formatted(0)));
            Files.createFile(directory.resolve("%020d.log".formatted(producers)));
            writeSnapshot(directory.resolve("%020d.snapshot".formatted(producers)), producers);

            node.startAgain();
            awaitCoordinators();

            try (Wire wire = site.connect()) {
                useOldClients(wire);
                long lastId = producers - 1L;
                var retried =
                        wire.call(Calls.produce(LEAKED, 1, lastId, System.currentTimeMillis()));
                assertThat(
                                retried.responses()
                                        .getFirst()
                                        .partitionResponses()
                                        .getFirst()
                                        .baseOffset())
                        .isEqualTo(lastId);
            }
        }
    }

    /// Each producer has written one record, whose offset is its ID.
    private static void writeSnapshot(Path file, int producers) throws IOException {
        ByteBuffer bytes = ByteBuffer.allocate(10 + producers * 46);
        bytes.putShort((short) 1).putInt(0).putInt(producers);
        long nowMs = System.currentTimeMillis();
        for (long id = 0; id < producers; id++) {
            bytes.putLong(id).putShort((short) 0).putInt(0).putLong(id).putInt(0);
            bytes.putLong(nowMs).putInt(-1).putLong(-1);
        }
        var crc = new CRC32C();
        crc.update(bytes.array(), 6, bytes.capacity() - 6);
        Files.write(file, bytes.putInt(2, (int) crc.getValue()).array());
    }

    private SizedProcess start() throws Exception {
        // The timer of an initial delay counts as a member, but only for a few seconds.
        RunningNode settings =
                site.node()
                        .with("broker.session.timeout.ms", "9000")
                        .with("group.streams.initial.rebalance.delay.ms", "0");
        var node = SizedProcess.withHeap(site, settings, HEAP_MB);
        try {
            site.logIn();
            try (Wire wire = site.connect()) {
                wire.call(Calls.createTopics(List.of(LEAKED), PARTITIONS, 1, Map.of()));
                wire.call(Calls.createTopics(List.of(OLD), 1, 1, Map.of()));
                wire.await(Calls.fetch(List.of(LEAKED, OLD), 1));
            }
            awaitCoordinators();
            return node;
        } catch (Exception | AssertionError e) {
            node.close();
            throw e;
        }
    }

    private void awaitCoordinators() throws Exception {
        site.logIn();
        try (Wire wire = site.connect()) {
            for (byte type = 0; type <= 2; type++) {
                wire.await(Calls.findCoordinator(type));
            }
            wire.await(
                    new Call<>(
                            Apis.LIST_GROUPS,
                            4,
                            new ListGroupsRequest().statesFilter(List.of("Dead"))));
            wire.await(
                    new Call<>(
                            Apis.LIST_TRANSACTIONS,
                            0,
                            new ListTransactionsRequest().stateFilters(List.of("Dead"))));
            wire.await(Calls.initProducer(OLD));
            wire.await(Calls.commit(OLD, List.of(OLD), 1));
        }
    }

    private void restart(SizedProcess node) throws Exception {
        node.kill();
        node.startAgain();
        awaitCoordinators();
        try (Wire wire = site.connect()) {
            // A retry of the last batch, which the restart must not turn into a duplicate.
            sequence--;
            useOldClients(wire);
            useOldClients(wire);
        }
    }

    private void useOldClients(Wire wire) throws IOException {
        var response = wire.call(Calls.produce(OLD, 1, 7, sequence, System.currentTimeMillis()));
        assertThat(response.responses().getFirst().partitionResponses().getFirst().baseOffset())
                .isEqualTo(sequence++);
        wire.call(Calls.commit(OLD, List.of(OLD), 1));
        wire.call(Calls.initProducer(OLD));
    }

    private void leak(Leak leak) throws IOException {
        int perRound = ENTRIES_PER_ROUND / leak.entries;
        int accepted = 0;
        try (Wire old = site.connect();
                Wire wire = site.connect()) {
            for (int first = 0; first < ENTRIES / leak.entries; first += perRound) {
                accepted += wire.tryAll(first, first + perRound, leak::call);
                useOldClients(old);
            }
        }
        System.out.printf("%s: %,d requests were accepted%n", leak, accepted);
    }

    private void leakProducers() throws Exception {
        try (Wire old = site.connect();
                ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int first = 0; first < ENTRIES / PARTITIONS; first += CONNECTIONS) {
                var responses = new ArrayList<Future<?>>();
                for (int number = first; number < first + CONNECTIONS; number++) {
                    // One at a time, because a full listen backlog makes a client wait for long.
                    Wire wire = site.connect();
                    wire.call(new Call<>(Apis.API_VERSIONS, 0, new ApiVersionsRequest()));
                    long producerId = 1_000L + number;
                    responses.add(threads.submit(() -> produceAndClose(wire, producerId)));
                }
                for (Future<?> each : responses) {
                    each.get();
                }
                useOldClients(old);
            }
        }
    }

    private static ProduceResponse produceAndClose(Wire wire, long producerId) throws IOException {
        try (wire) {
            return wire.call(
                    Calls.produce(LEAKED, PARTITIONS, producerId, System.currentTimeMillis()));
        }
    }

    /// @param limits the expected heap, in multiples of the default limit
    private static void assertHeapAgreesWithLimit(String what, long bytes, double limits) {
        double share = bytes / (limits * (HEAP_MB << 20) / 4);
        System.out.printf("%s take %.2f times their estimate%n", what, share);
        assertThat(share).isBetween(0.6, 1.15);
    }
}
