package dev.odradek.broker.net;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.net.response.FileRangeSender;
import dev.odradek.broker.net.response.ResponseBudget;
import dev.odradek.log.FileRecords;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that records backed by file ranges are sent completely and released exactly once, even if
/// the client does not read them.
class FileResponsesTest {
    private static final int FILE_BYTES = 8 * 1024 * 1024;

    @TempDir private Path directory;
    private final Disk disk = new RealDisk();
    private final HandleCache handles = new HandleCache(disk, 4);
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger zeroCopies = new AtomicInteger();
    private final byte[] content = new byte[FILE_BYTES];
    private volatile List<int[]> ranges = List.of();
    private volatile BooleanSupplier truncation = () -> false;
    private volatile int readAhead;
    private volatile @Nullable Responder<ListOffsetsResponse> waiting;
    private final TestNode node =
            new TestNode(
                    new StubHandler<>(
                            Apis.LIST_OFFSETS,
                            (context, _, reply) -> {
                                context.connection().markAsFollower();
                                this.waiting = reply;
                            }),
                    new StubHandler<>(
                            Apis.FETCH,
                            (context, _, reply) -> {
                                context.connection().readAheadRequests(this.readAhead);
                                reply.send(new FetchResponse().responses(List.of(topic())));
                            }));

    @BeforeEach
    void writeTheFile() throws IOException {
        new Random(7).nextBytes(content);
        Files.write(directory.resolve("f"), content);
        // Opened here, because the handler runs on an event loop.
        handles.lease(directory.resolve("f")).release();
    }

    @AfterEach
    void assertEverythingIsReleased() throws IOException {
        node.close();
        TestNode.await("all file ranges are released", () -> held.get() == 0);
        handles.close();
    }

    @Test
    void tellsTheLogOnlyOfRangesThatAreNotCopied() throws IOException {
        ranges = List.of(new int[] {0, 100}, new int[] {0, FileRangeSender.MIN_SENDFILE_BYTES});
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, new FetchRequest());
        client.receive(Apis.FETCH, 12, 1);

        assertThat(zeroCopies).hasValue(1);
    }

    @Test
    void sendsLongAndShortFileRangesUnchanged() throws IOException {
        ranges =
                List.of(
                        new int[] {0, 100},
                        new int[] {5_000, FileRangeSender.MIN_SENDFILE_BYTES},
                        new int[] {77, FileRangeSender.MIN_SENDFILE_BYTES - 1},
                        new int[] {1_000_000, 3_000_000},
                        new int[] {FILE_BYTES - 1, 1},
                        new int[] {0, FILE_BYTES});
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, new FetchRequest());
        client.send(Apis.FETCH, 12, 2, new FetchRequest());

        for (int id = 1; id <= 2; id++) {
            var partitions = client.receive(Apis.FETCH, 12, id).responses().getFirst().partitions();
            for (int i = 0; i < ranges.size(); i++) {
                int from = ranges.get(i)[0];
                if (!(partitions.get(i).records() instanceof BufferedRecords records)) {
                    throw new AssertionError("no records");
                }
                assertThat(ByteBufUtil.getBytes(records.buffer()))
                        .isEqualTo(Arrays.copyOfRange(content, from, from + ranges.get(i)[1]));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 5})
    void stopsReadingFromClientThatDoesNotReadResponses(int allowedAhead) throws IOException {
        readAhead = allowedAhead;
        ranges = List.of(new int[] {0, FILE_BYTES});
        RawClient client = node.slowClient();
        for (int id = 0; id < 12; id++) {
            client.send(Apis.FETCH, 12, id, new FetchRequest());
        }
        TestNode.await("the first responses are in flight", () -> held.get() > allowedAhead);
        node.server.sweep();
        node.server.sweep();

        assertThat(held.get()).isLessThan(allowedAhead + 5);

        for (int id = 0; id < 12; id++) {
            client.receive(Apis.FETCH, 12, id);
        }
    }

    @Test
    void slowConsumersOfShortRangesHoldLittleMemoryWhenBudgetIsExhausted() throws IOException {
        ranges = IntStream.range(0, 500).mapToObj(i -> new int[] {i, 3000}).toList();
        ResponseBudget budget = node.server.responseBudget();
        assertThat(budget.tryAcquire(budget.limitBytes(), true)).isTrue();
        List<RawClient> clients = new ArrayList<>();
        for (int i = 0; i < 10; i++) {
            clients.add(node.slowClient());
            clients.getLast().send(Apis.FETCH, 12, 1, new FetchRequest());
        }
        TestNode.await(
                "all responses are parked",
                () -> node.server.parkedResponseBytes() > 10 * 500 * 35);
        node.server.sweep();

        assertThat(node.allocator.metric().usedDirectMemory()).isLessThan(10 * 32 * 1024);
        for (RawClient client : clients) {
            var partitions = client.receive(Apis.FETCH, 12, 1).responses().getFirst().partitions();
            for (int i = 0; i < ranges.size(); i++) {
                assertThat(partitions.get(i).records())
                        .isEqualTo(new BufferedRecords(Unpooled.wrappedBuffer(content, i, 3000)));
            }
        }
        budget.release(budget.limitBytes());
    }

    @Test
    void disconnectDuringResponseReleasesRecords() throws IOException {
        ranges = List.of(new int[] {0, FILE_BYTES}, new int[] {0, 100});
        RawClient client = node.slowClient();
        client.send(Apis.FETCH, 12, 1, new FetchRequest());
        TestNode.await("the response is in flight", () -> held.get() > 0);

        client.close();

        TestNode.await("all file ranges are released", () -> held.get() == 0);
    }

    @Test
    void disconnectReleasesRecordsThatWaitForAnEarlierResponse() throws IOException {
        ranges = List.of(new int[] {0, 100});
        RawClient client = node.client();
        // Only the fetches of a follower can wait for an earlier response.
        client.send(Apis.LIST_OFFSETS, 7, 0, new ListOffsetsRequest());
        TestNode.await("the client is a follower", () -> waiting != null);
        requireNonNull(waiting).sendNothing();
        client.send(Apis.LIST_OFFSETS, 7, 1, new ListOffsetsRequest());
        client.send(Apis.FETCH, 12, 2, new FetchRequest());
        TestNode.await("the fetch has its response", () -> held.get() > 0);

        client.close();

        TestNode.await("all file ranges are released", () -> held.get() == 0);
        requireNonNull(waiting).sendNothing();
    }

    @Test
    void truncatedFileClosesConnection() throws IOException {
        for (int size : new int[] {1000, 100_000}) {
            ranges = List.of(new int[] {0, 10}, new int[] {FILE_BYTES - 5, size});
            RawClient client = node.client();
            client.send(Apis.FETCH, 12, 1, new FetchRequest());

            assertThat(client.endsWithin(size)).isTrue();
        }
        assertThat(node.closed(CloseReason.STORAGE)).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {FileRangeSender.MIN_SENDFILE_BYTES / 2, FILE_BYTES})
    void responseStaysIncompleteIfLogIsTruncatedWhileClientPauses(int rangeBytes)
            throws IOException {
        ranges = Collections.nCopies(FILE_BYTES / rangeBytes, new int[] {0, rangeBytes});
        RawClient client = node.slowClient();
        client.send(Apis.FETCH, 12, 1, new FetchRequest());
        TestNode.await("the response is in flight", () -> held.get() > 0);
        node.server.sweep();

        truncation = () -> true;

        assertThat(client.endsWithin(FILE_BYTES - 1)).isTrue();
    }

    @Test
    void responseStaysIncompleteIfLogIsTruncatedDuringLastTransfer() throws IOException {
        ranges = List.of(new int[] {0, FileRangeSender.MIN_SENDFILE_BYTES});
        truncation = () -> held.get() == 0;
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, new FetchRequest());

        assertThatThrownBy(() -> client.receive(Apis.FETCH, 12, 1))
                .isInstanceOf(EOFException.class);
    }

    private FetchResponse.FetchableTopicResponse topic() {
        var partitions =
                ranges.stream()
                        .map(range ->
                                new FetchResponse.PartitionData()
                                        .records(range(range[0], range[1])))
                        .toList();
        return new FetchResponse.FetchableTopicResponse().topic("t").partitions(partitions);
    }

    private FileRecords range(int position, int sizeBytes) {
        try {
            FileLease lease = handles.lease(directory.resolve("f"));
            held.incrementAndGet();
            return new TrackedFileRecords(
                    lease, position, sizeBytes, held, zeroCopies, () -> truncation.getAsBoolean());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record TrackedFileRecords(
            FileLease lease,
            int position,
            int sizeBytes,
            AtomicInteger held,
            AtomicInteger zeroCopies,
            BooleanSupplier truncation)
            implements FileRecords {
        @Override
        public void onZeroCopy() {
            zeroCopies.incrementAndGet();
        }

        @Override
        public boolean isTruncated() {
            return truncation.getAsBoolean();
        }

        @Override
        public void release() {
            lease.release();
            held.decrementAndGet();
        }
    }
}
