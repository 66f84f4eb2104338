package dev.odradek.broker.metrics.lag;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.broker.client.BrokerClient;
import dev.odradek.broker.client.DedicatedChannels;
import dev.odradek.broker.metrics.lag.LagSources.Response;
import dev.odradek.broker.node.NodeContext;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.TopicPartition;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchRequest.FetchPartition;
import dev.odradek.wire.message.FetchRequest.FetchTopic;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import io.netty.buffer.ByteBuf;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// Reads records from leaders with a consumer's Fetch request, which Kafka brokers serve too. The
/// request does not wait and has no session, so it cannot evict a follower's session.
@OwnedBy("the queue of ConsumerLags")
final class LeaderReads {
    /// The last version that a replica selector cannot redirect (KIP-392).
    private static final short FETCH_VERSION = 10;

    private final NodeContext node;
    private final DeniedTopics denied;

    /// Each source has its own connection, because a broker serves a connection's requests in
    /// order.
    private final Map<ReadSource, BrokerClient> clients = new HashMap<>();

    LeaderReads(NodeContext node) {
        this.node = node;
        this.denied = new DeniedTopics(node.clock(), "Read", "lag in time");
    }

    void read(ReadSource source, List<RecordRead> reads, Consumer<Supplier<Response>> then) {
        FetchRequest request = request(source, reads);
        if (request.topics().isEmpty()) {
            then.accept(() -> Response.failed(reads, 0));
            return;
        }
        clients.computeIfAbsent(
                        source,
                        _ ->
                                BrokerClient.of(
                                        node,
                                        new DedicatedChannels(this::open),
                                        LeaderRanges.TIMEOUT_MS))
                .send(
                        source.leader(),
                        Apis.FETCH,
                        request,
                        response -> then.accept(() -> scan(source, reads, response)),
                        _ -> then.accept(() -> Response.failed(reads, 0)));
    }

    private PeerChannel open(PeerAddress address) {
        return node.peers().open(ChannelNames.CONSUMER_LAG, address, LeaderReads::version);
    }

    private static short version(Api<?, ?> api) {
        return api.equals(Apis.FETCH) ? FETCH_VERSION : api.highestVersion();
    }

    private FetchRequest request(ReadSource source, List<RecordRead> reads) {
        var topics = new LinkedHashMap<String, FetchTopic>();
        for (RecordRead read : reads) {
            TopicPartition id = read.route().id();
            if (!denied.contains(id.topic())) {
                topics.computeIfAbsent(id.topic(), name -> new FetchTopic().topic(name))
                        .partitions()
                        .add(
                                new FetchPartition()
                                        .partition(id.partition())
                                        .currentLeaderEpoch(read.route().leaderEpoch())
                                        .fetchOffset(read.offset())
                                        .partitionMaxBytes(read.bytesMax()));
            }
        }
        return new FetchRequest()
                .isolationLevel(
                        source.isStable()
                                ? LeaderRanges.READ_COMMITTED
                                : LeaderRanges.READ_UNCOMMITTED)
                .maxBytes(UnreadRecordSearch.READ_BYTES_MAX)
                .topics(new ArrayList<>(topics.values()));
    }

    private Response scan(ReadSource source, List<RecordRead> reads, FetchResponse response) {
        var fetched = new HashMap<TopicPartition, PartitionData>();
        for (var topic : response.responses()) {
            for (PartitionData data : topic.partitions()) {
                fetched.put(new TopicPartition(topic.topic(), data.partitionIndex()), data);
            }
        }
        var results = new ArrayList<List<ScanResult>>();
        long sizeBytes = 0;
        for (RecordRead read : reads) {
            PartitionData data = fetched.get(read.route().id());
            if (data == null || data.errorCode() != ErrorCode.NONE.code()) {
                if (data != null
                        && data.errorCode() == ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()) {
                    denied.add(source.leader(), read.route().id().topic());
                }
                results.add(RecordScan.all(read, ScanResult.FAILED));
                continue;
            }
            ByteBuf batches = BufferedRecords.bufferOf(data.records());
            sizeBytes += batches.readableBytes();
            List<FetchResponse.AbortedTransaction> aborted =
                    Objects.requireNonNullElse(data.abortedTransactions(), List.of());
            results.add(RecordScan.of(read, batches, source.isStable() ? aborted : null));
        }
        return new Response(results, sizeBytes, response.throttleTimeMs());
    }
}
