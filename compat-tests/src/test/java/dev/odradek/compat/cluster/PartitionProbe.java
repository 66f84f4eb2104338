package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Member;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.requests.AbstractResponse;
import org.apache.kafka.common.requests.MetadataRequest;
import org.apache.kafka.common.requests.MetadataResponse;
import org.apache.kafka.common.requests.MetadataResponse.PartitionMetadata;
import org.apache.kafka.common.requests.RequestHeader;

/// Polls one broker's view of a topic. A stock client would sometimes query the frozen broker, and
/// wait for its own timeout.
final class PartitionProbe implements AutoCloseable {
    private static final short VERSION = 12;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final int POLL_MS = 10;

    private final Socket socket;
    private final String topic;

    PartitionProbe(Member broker, String topic) throws IOException {
        this.topic = topic;
        socket = new Socket("127.0.0.1", broker.node().port());
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        socket.setTcpNoDelay(true);
    }

    /// Waits until a broker has left every ISR, which also gives its partitions a new leader.
    void awaitOutOfSync(int brokerId) {
        Await.within(TIMEOUT)
                .everyMs(POLL_MS)
                .until(
                        "broker " + brokerId + " leaves every ISR",
                        this::partitions,
                        all ->
                                all.stream()
                                        .noneMatch(
                                                each -> each.inSyncReplicaIds.contains(brokerId)));
    }

    List<PartitionMetadata> partitions() throws IOException {
        var header = new RequestHeader(ApiKeys.METADATA, VERSION, "probe", 0);
        ByteBuffer request =
                new MetadataRequest.Builder(List.of(topic), false)
                        .build(VERSION)
                        .serializeWithHeader(header);
        var frame = ByteBuffer.allocate(Integer.BYTES + request.remaining());
        socket.getOutputStream().write(frame.putInt(request.remaining()).put(request).array());
        var in = new DataInputStream(socket.getInputStream());
        var response =
                (MetadataResponse)
                        AbstractResponse.parseResponse(
                                ByteBuffer.wrap(in.readNBytes(in.readInt())), header);
        return response.topicMetadata().iterator().next().partitionMetadata();
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
