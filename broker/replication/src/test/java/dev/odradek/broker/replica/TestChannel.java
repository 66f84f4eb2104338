package dev.odradek.broker.replica;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.dispatch.FetchAdmission;
import dev.odradek.broker.dispatch.FetchAuthorization;
import dev.odradek.broker.partition.OffsetQuery;
import dev.odradek.broker.partition.Partition;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.log.LogSlice;
import dev.odradek.log.epoch.EpochEndOffset;
import dev.odradek.sim.SharedPages;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.BufferedRecords;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.ListOffsetsResponse.ListOffsetsPartitionResponse;
import dev.odradek.wire.message.OffsetForLeaderEpochRequest;
import dev.odradek.wire.message.OffsetForLeaderEpochResponse;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// A connection from one node of a [ReplicaCluster] to another.
final class TestChannel implements PeerChannel {
    private static final short FETCH_VERSION = 17;
    private static final short EPOCH_VERSION = 4;

    private final ReplicaCluster cluster;
    private final ReplicaNode from;
    private final ReplicaNode to;
    private final ArrayDeque<Exchange> exchanges = new ArrayDeque<>();
    private final FetchTraffic.Connection traffic;
    private boolean closed;
    // The time until which earlier responses occupy the link.
    private long busyUntilMs;

    private static final class Exchange {
        final Message request;
        final Consumer<@Nullable Message> done;
        final List<SharedPages> pages = new ArrayList<>();
        boolean hasArrived;
        boolean served;
        boolean isLost;
        @Nullable Runnable cancel;
        @Nullable Message response;

        Exchange(Message request, Consumer<@Nullable Message> done) {
            this.request = request;
            this.done = done;
        }
    }

    TestChannel(ReplicaCluster cluster, ReplicaNode from, ReplicaNode to) {
        this.cluster = cluster;
        this.from = from;
        this.to = to;
        this.traffic = cluster.traffic.open(from);
    }

    @SuppressWarnings("ReferenceEquality") // nodes are compared by identity
    boolean isOpenFrom(ReplicaNode node) {
        return !closed && from == node;
    }

    @Override
    public TaskQueue loop() {
        return from.loop;
    }

    @Override
    @SuppressWarnings("unchecked") // the response type matches the API of the request
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            RequestBuilder<Q> request,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone) {
        short version =
                switch (api.key()) {
                    case FETCH -> FETCH_VERSION;
                    case LIST_OFFSETS -> cluster.listOffsetsVersion;
                    default -> EPOCH_VERSION;
                };
        var exchange =
                new Exchange(
                        request.build(version),
                        response ->
                                onDone.accept(
                                        response == null
                                                ? new PeerOutcome.Failed<>(false, "cut off")
                                                : new PeerOutcome.Responded<>(
                                                        (R) response, version)));
        exchanges.add(exchange);
        if (exchange.request instanceof FetchRequest) {
            traffic.onRequest();
        }
        var _ =
                from.loop.schedule(
                        cluster.delayMs,
                        () -> {
                            exchange.hasArrived = true;
                            serveNext();
                        });
    }

    /// Fails the requests in flight. The leader notices that later.
    void reset() {
        from.loop.execute(this::failAll);
    }

    private void failAll() {
        List<Exchange> lost = List.copyOf(exchanges);
        exchanges.clear();
        traffic.onReset();
        for (Exchange each : lost) {
            each.isLost = true;
            if (each.cancel != null) {
                var _ = to.loop.schedule(cluster.delayMs, each.cancel);
            }
            each.done.accept(null);
        }
    }

    private boolean isDisconnected() {
        return closed
                || cluster.unreachable.contains(to.id)
                || cluster.unreachable.contains(from.id);
    }

    private void serveNext() {
        if (isDisconnected()) {
            failAll();
            return;
        }
        for (Exchange exchange : exchanges) {
            if (!exchange.hasArrived) {
                return;
            }
            if (!exchange.served) {
                exchange.served = true;
                to.loop.execute(() -> serve(exchange));
            }
            if (cluster.oneRequestAtATime) {
                return;
            }
        }
    }

    private void serve(Exchange exchange) {
        if (exchange.request instanceof FetchRequest fetch) {
            if (cluster.deniesConsumers && fetch.replicaState().replicaId() < 0) {
                respond(
                        exchange,
                        new FetchResponse().errorCode(ErrorCode.TOPIC_AUTHORIZATION_FAILED.code()));
                return;
            }
            if (cluster.failsConsumerReads && fetch.replicaState().replicaId() < 0) {
                var failed =
                        new FetchResponse.PartitionData()
                                .errorCode(ErrorCode.KAFKA_STORAGE_ERROR.code());
                var topic = new FetchResponse.FetchableTopicResponse().partitions(List.of(failed));
                respond(exchange, new FetchResponse().responses(List.of(topic)));
                return;
            }
            if (cluster.oneRequestAtATime) {
                fetch.unknownTaggedFields(List.of());
            }
            if (!exchange.isLost) {
                traffic.onArrival(fetch);
            }
            exchange.cancel =
                    to.fetches.fetch(
                            fetch,
                            FETCH_VERSION,
                            FetchAuthorization.ALLOW_ALL,
                            FetchAdmission.UNLIMITED,
                            null,
                            to.loop,
                            response -> {
                                buffer(exchange, response);
                                if (!exchange.isLost) {
                                    traffic.onSent(response);
                                }
                                respond(exchange, response);
                            });
        } else if (exchange.request instanceof ListOffsetsRequest list) {
            respond(exchange, list(list));
        } else if (exchange.request instanceof OffsetForLeaderEpochRequest epoch) {
            respond(exchange, endOfEpoch(epoch));
        }
    }

    private void respond(Exchange exchange, Message response) {
        long nowMs = cluster.clock.monotonicMs();
        long sizeBytes =
                response instanceof FetchResponse fetch ? FetchTraffic.sizeBytes(fetch) : 0;
        busyUntilMs =
                Math.max(busyUntilMs, nowMs)
                        + sizeBytes / cluster.bytesPerMs
                        + cluster.holdsResponsesMs;
        cluster.holdsResponsesMs = 0;
        if (cluster.zeroCopy != null && sizeBytes > 0) {
            busyUntilMs += cluster.zeroCopy.unreadMs(from.id);
        }
        var _ =
                from.loop.schedule(
                        busyUntilMs - nowMs + cluster.delayMs,
                        () -> {
                            exchange.response = response;
                            while (!isDisconnected()
                                    && !exchanges.isEmpty()
                                    && exchanges.getFirst().response != null) {
                                Exchange first = exchanges.removeFirst();
                                if (first.response instanceof FetchResponse fetch) {
                                    traffic.onReceived(fetch);
                                }
                                first.pages.forEach(SharedPages::onRead);
                                first.done.accept(first.response);
                            }
                            serveNext();
                        });
    }

    private void buffer(Exchange exchange, FetchResponse response) {
        response.responses().stream()
                .flatMap(topic -> topic.partitions().stream())
                .forEach(data -> {
                    if (data.records() instanceof LogSlice slice) {
                        ByteBuf records = Unpooled.buffer();
                        try {
                            slice.readInto(records);
                        } catch (IOException e) {
                            throw new AssertionError(e);
                        }
                        if (cluster.zeroCopy != null && !slice.isEmpty()) {
                            cluster.zeroCopy
                                    .send(to.disk, slice, records)
                                    .ifPresent(exchange.pages::add);
                        }
                        slice.release();
                        cluster.corruption.accept(records);
                        data.records(new BufferedRecords(records));
                    }
                });
    }

    private ListOffsetsResponse list(ListOffsetsRequest request) {
        cluster.listOffsetsRequests.add(request);
        var response = new ListOffsetsResponse();
        for (var requested : request.topics()) {
            var topic = new ListOffsetsResponse.ListOffsetsTopicResponse().name(requested.name());
            requested.partitions().forEach(each -> topic.partitions().add(list(request, each)));
            response.topics().add(topic);
        }
        return response;
    }

    private ListOffsetsPartitionResponse list(
            ListOffsetsRequest request, ListOffsetsRequest.ListOffsetsPartition requested) {
        Partition partition = to.partition(requested.partitionIndex());
        var result = new ListOffsetsPartitionResponse().partitionIndex(requested.partitionIndex());
        ErrorCode error = partition.checkLeader(requested.currentLeaderEpoch());
        if (error != ErrorCode.NONE) {
            result.errorCode(error.code());
        } else if (!OffsetQuery.isSupported(requested.timestamp(), cluster.listOffsetsVersion)) {
            result.errorCode(ErrorCode.UNSUPPORTED_VERSION.code());
        } else if (OffsetQuery.lookUp(partition, requested.timestamp(), request)
                instanceof OffsetQuery.Found found) {
            result.offset(found.offset());
        }
        return result;
    }

    private OffsetForLeaderEpochResponse endOfEpoch(OffsetForLeaderEpochRequest request) {
        var requested = request.topics().getFirst().partitions().getFirst();
        Partition partition = to.partition(requested.partition());
        var result =
                new OffsetForLeaderEpochResponse.EpochEndOffset()
                        .errorCode(partition.checkLeader(requested.currentLeaderEpoch()).code());
        EpochEndOffset end = partition.log().endOffsetForEpoch(requested.leaderEpoch());
        if (end != null) {
            result.leaderEpoch(end.epoch()).endOffset(end.endOffset());
        }
        var topic = new OffsetForLeaderEpochResponse.OffsetForLeaderTopicResult();
        topic.partitions().add(result);
        var response = new OffsetForLeaderEpochResponse();
        response.topics().add(topic);
        return response;
    }

    @Override
    public void close() {
        closed = true;
    }
}
