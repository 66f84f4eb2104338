package dev.odradek.compat.soak;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.hostile.Wire;
import java.io.DataInputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchRequestData.FetchTopic;
import org.apache.kafka.common.protocol.ApiKeys;

/// Consumers on slow links. Each repeatedly fetches the same large record over TLS from a node that
/// is never restarted, and reads the response at a few kilobytes per second. No consumer may lose
/// its connection or receive corrupt data.
public final class SlowConsumers implements AutoCloseable {
    private static final String TOPIC = "archive";
    private static final int PARTITIONS = 4;
    private static final int VALUE_BYTES = 900_000;
    private static final int FETCH_VERSION = 4;
    private static final int CHUNK_BYTES = 16 * 1024;
    private static final int CHUNK_INTERVAL_MS = 4_000;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    private final byte[] value = new byte[VALUE_BYTES];
    private final Queue<Socket> sockets = new ConcurrentLinkedQueue<>();
    private final List<Thread> threads = new ArrayList<>();
    private final Queue<String> failures = new ConcurrentLinkedQueue<>();
    private final AtomicLong responses = new AtomicLong();
    private final CountDownLatch finishing = new CountDownLatch(1);

    /// Creates and fills the topic, and starts the consumers.
    public SlowConsumers(SoakCluster cluster, int count, long seed)
            throws IOException, GeneralSecurityException {
        new Random(seed).nextBytes(value);
        fill(cluster);
        SSLSocketFactory tls = cluster.certificates().anonymousContext().getSocketFactory();
        for (int number = 0; number < count; number++) {
            int partition = number % PARTITIONS;
            int port = cluster.member(leader(partition)).node().port(SoakCluster.TLS_LISTENER);
            Socket socket = connect(tls, port);
            threads.add(
                    Thread.ofVirtual()
                            .name("slow-consumer-" + number)
                            .start(() -> consume(socket, partition)));
        }
    }

    private static int leader(int partition) {
        return 1 + partition % (SoakCluster.RESTARTED_NODE - 1);
    }

    private void fill(SoakCluster cluster) {
        Map<Integer, List<Integer>> replicas = new HashMap<>();
        for (int partition = 0; partition < PARTITIONS; partition++) {
            replicas.put(partition, List.of(leader(partition)));
        }
        var topic = new NewTopic(TOPIC, replicas).configs(Map.of("min.insync.replicas", "1"));
        try (var producer = Clients.of(cluster.bootstrap()).producer()) {
            for (TopicPartition partition : cluster.create(topic)) {
                SoakCluster.get(
                        producer.send(
                                new ProducerRecord<>(
                                        TOPIC, partition.partition(), new byte[0], value)));
            }
        }
    }

    private Socket connect(SSLSocketFactory tls, int port) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.setTcpNoDelay(true);
        socket.setReceiveBufferSize(4 * CHUNK_BYTES);
        socket.setSoTimeout(Math.toIntExact(TIMEOUT.toMillis()));
        socket.connect(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
        var secured = (SSLSocket) tls.createSocket(socket, "localhost", port, true);
        // Handshakes run one at a time and before the first fault, or the node's handshake timeout
        // might expire.
        secured.startHandshake();
        return secured;
    }

    private void consume(Socket socket, int partition) {
        var fetched = new FetchPartition().setPartition(partition).setPartitionMaxBytes(1 << 20);
        var request =
                new FetchRequestData()
                        .setMaxWaitMs(500)
                        .setMinBytes(1)
                        .setTopics(
                                List.of(
                                        new FetchTopic()
                                                .setTopic(TOPIC)
                                                .setPartitions(List.of(fetched))));
        byte[] frame = Wire.frame(ApiKeys.FETCH, FETCH_VERSION, request);
        try {
            var in = new DataInputStream(socket.getInputStream());
            do {
                socket.getOutputStream().write(frame);
                readResponse(in);
                responses.incrementAndGet();
            } while (finishing.getCount() > 0);
        } catch (IOException | InterruptedException e) {
            failures.add(
                    Thread.currentThread().getName() + " of partition " + partition + ": " + e);
        }
    }

    /// The response ends with the record's value and one byte for its number of headers.
    private void readResponse(DataInputStream in) throws IOException, InterruptedException {
        int length = in.readInt();
        if (length <= VALUE_BYTES) {
            throw new IOException(
                    "Response without the record: "
                            + HexFormat.of().formatHex(in.readNBytes(Math.min(length, 100))));
        }
        in.skipNBytes(length - VALUE_BYTES - 1);
        var chunk = new byte[CHUNK_BYTES];
        for (int at = 0; at < VALUE_BYTES; at += CHUNK_BYTES) {
            boolean _ = finishing.await(CHUNK_INTERVAL_MS, TimeUnit.MILLISECONDS);
            int count = Math.min(CHUNK_BYTES, VALUE_BYTES - at);
            in.readFully(chunk, 0, count);
            if (!Arrays.equals(chunk, 0, count, value, at, at + count)) {
                throw new IOException("The value differs after byte " + at);
            }
        }
        in.skipNBytes(1);
    }

    /// The number of complete responses so far.
    public long responses() {
        return responses.get();
    }

    public void check() {
        assertThat(failures).as("failures of slow consumers").isEmpty();
    }

    /// Lets each consumer read the rest of its response at full speed.
    public void finish() throws InterruptedException {
        finishing.countDown();
        for (Thread thread : threads) {
            assertThat(thread.join(TIMEOUT)).as("%s has finished", thread.getName()).isTrue();
        }
        check();
    }

    @Override
    public void close() throws IOException {
        finishing.countDown();
        for (Socket socket : sockets) {
            socket.close();
        }
    }
}
