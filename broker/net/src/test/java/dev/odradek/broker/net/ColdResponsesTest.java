package dev.odradek.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.FileLease;
import dev.odradek.base.disk.HandleCache;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.log.FileRecords;
import dev.odradek.sim.DiskCall;
import dev.odradek.sim.DiskError;
import dev.odradek.sim.MetadataOrder;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimDisk;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import io.netty.buffer.ByteBufUtil;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests responses whose records are not in the page cache. They must arrive complete and in order,
/// and no event loop may block on the disk, which would violate an invariant of the simulated disk.
class ColdResponsesTest {
    private static final int FILE_BYTES = 6 * 1024 * 1024;
    private static final Path FILE = Path.of("/data/orders-0/0.log");

    private final SimDisk disk =
            new SimDisk(new Random(1), new SimClock(), MetadataOrder.JOURNALLED);
    private final HandleCache handles = new HandleCache(disk.mount(), 4);
    private final AtomicInteger held = new AtomicInteger();
    private final AtomicInteger diskErrors = new AtomicInteger();
    private final byte[] content = new byte[FILE_BYTES];
    private final TestNode node =
            new TestNode(
                    new StubHandler<>(
                            Apis.FETCH,
                            (_, request, reply) ->
                                    reply.send(response(request.maxWaitMs(), request.maxBytes()))),
                    new StubHandler<>(
                            Apis.METADATA, (_, _, reply) -> reply.send(new MetadataResponse())));

    @BeforeEach
    void writeTheFile() throws IOException {
        new Random(7).nextBytes(content);
        disk.mount().createDirectories(Path.of("/data/orders-0"));
        try (var file = disk.mount().open(FILE, Disk.Access.CREATE)) {
            file.write(ByteBuffer.wrap(content.clone()), 0);
        }
        disk.evict(FILE);
        disk.forbidWaits(() -> Thread.currentThread().getName().startsWith("network-"));
    }

    @AfterEach
    void assertEverythingIsReleased() throws IOException {
        node.close();
        TestNode.await("all file ranges are released", () -> held.get() == 0);
        handles.close();
    }

    /// Builds a response for a range of the file. The request carries the position and size in
    /// fields that this handler does not otherwise use.
    private FetchResponse response(int position, int sizeBytes) {
        try {
            FileLease lease = handles.lease(FILE);
            held.incrementAndGet();
            var partition =
                    new FetchResponse.PartitionData()
                            .records(
                                    new TrackedFileRecords(
                                            lease, position, sizeBytes, held, diskErrors));
            var topic = new FetchResponse.FetchableTopicResponse().topic("t");
            topic.partitions().add(partition);
            var response = new FetchResponse();
            response.responses().add(topic);
            return response;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private record TrackedFileRecords(
            FileLease lease,
            int position,
            int sizeBytes,
            AtomicInteger held,
            AtomicInteger diskErrors)
            implements FileRecords {
        @Override
        public boolean isTruncated() {
            return false;
        }

        @Override
        public void onDiskError(IOException error) {
            diskErrors.incrementAndGet();
        }

        @Override
        public void release() {
            lease.release();
            held.decrementAndGet();
        }
    }

    private static FetchRequest fetch(int position, int sizeBytes) {
        return new FetchRequest().maxWaitMs(position).maxBytes(sizeBytes);
    }

    private void assertArrives(RawClient client, int id, int position, int sizeBytes)
            throws IOException {
        var partition =
                client.receive(Apis.FETCH, 12, id).responses().getFirst().partitions().getFirst();
        if (!(partition.records() instanceof BufferedRecords records)) {
            throw new AssertionError("no records");
        }
        assertThat(ByteBufUtil.getBytes(records.buffer()))
                .isEqualTo(Arrays.copyOfRange(content, position, position + sizeBytes));
    }

    @Test
    void coldResponsesArriveCompleteAndInOrder() throws IOException {
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, fetch(0, 3_000_000));
        client.send(Apis.METADATA, 8, 2, new MetadataRequest());
        client.send(Apis.FETCH, 12, 3, fetch(5_000_000, 100));
        client.send(Apis.FETCH, 12, 4, fetch(2_999_999, FILE_BYTES - 2_999_999));

        assertArrives(client, 1, 0, 3_000_000);
        client.receive(Apis.METADATA, 8, 2);
        assertArrives(client, 3, 5_000_000, 100);
        assertArrives(client, 4, 2_999_999, FILE_BYTES - 2_999_999);
        assertThat(disk.waits()).isPositive();
    }

    @Test
    void cachedRecordsAreSentWithoutDiskWait() throws IOException {
        try (var file = disk.mount().open(FILE, Disk.Access.READ)) {
            file.load(0, FILE_BYTES);
        }
        long before = disk.waits();
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, fetch(0, FILE_BYTES));

        assertArrives(client, 1, 0, FILE_BYTES);
        assertThat(disk.waits()).isEqualTo(before);
        assertThat(node.coldReads.waits()).isZero();
    }

    @Test
    void sequentialReadTriggersReadAhead() throws IOException {
        RawClient client = node.client();
        client.send(Apis.FETCH, 12, 1, fetch(0, 1_000_000));
        assertArrives(client, 1, 0, 1_000_000);
        long waits = node.coldReads.waits();
        try (var file = disk.mount().open(FILE, Disk.Access.READ)) {
            TestNode.await(
                    "the next range is in the page cache",
                    () -> file.isResident(1_000_000, 2_000_000));
        }

        client.send(Apis.FETCH, 12, 2, fetch(1_000_000, 1_000_000));

        assertArrives(client, 2, 1_000_000, 1_000_000);
        assertThat(node.coldReads.waits()).isEqualTo(waits);
    }

    /// Validates the tests above: without the page cache probe, the event loop blocks on the disk
    /// and is detected.
    @Test
    void detectsBlockedEventLoopWithoutProbe() throws IOException {
        disk.breakProbe();
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, fetch(0, 3_000_000));

        assertThat(client.endsWithin(3_000_000)).isTrue();
        assertThat(node.closed(CloseReason.BUG)).isEqualTo(1);
    }

    @Test
    void diskErrorIsReportedToTheLogAndClosesOnlyAffectedConnection() throws IOException {
        RawClient other = node.client();
        disk.fail(DiskCall.READ, FILE::equals, 1, DiskError.INPUT_OUTPUT);
        RawClient client = node.client();

        client.send(Apis.FETCH, 12, 1, fetch(0, 3_000_000));

        assertThat(client.endsWithin(3_000_000)).isTrue();
        assertThat(node.closed(CloseReason.STORAGE)).isEqualTo(1);
        assertThat(diskErrors).hasValue(1);
        other.send(Apis.FETCH, 12, 1, fetch(0, 100_000));
        assertArrives(other, 1, 0, 100_000);
    }

    @Test
    void disconnectDuringColdReadReleasesRecords() throws IOException {
        for (int round = 0; round < 20; round++) {
            disk.evict(FILE);
            RawClient client = node.slowClient();
            client.send(Apis.FETCH, 12, 1, fetch(0, FILE_BYTES));
            TestNode.await("the response is in flight", () -> held.get() > 0);

            client.close();

            TestNode.await("the file range is released", () -> held.get() == 0);
        }
    }
}
