package dev.odradek.broker.replica;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.liveness.PartnerDeadlines;
import dev.odradek.broker.partition.ReplicationThrottle;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerChannel.RequestBuilder;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.FetchRequest;
import dev.odradek.wire.message.FetchResponse;
import dev.odradek.wire.message.FetchResponse.FetchableTopicResponse;
import dev.odradek.wire.message.FetchResponse.PartitionData;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/// A channel to a leader that responds to requests as the test directs, oldest first.
final class ScriptedLeader implements PeerChannel {
    short version = 17;
    long untilReauthenticationMs = Long.MAX_VALUE;
    boolean isClosed;

    private final TaskQueue loop;
    private final Queue<Pending> waiting = new ArrayDeque<>();

    private record Pending(Message request, Consumer<PeerOutcome<?>> onDone) {}

    ScriptedLeader(TaskQueue loop) {
        this.loop = loop;
    }

    /// Returns a fetcher of broker 2 that follows this leader, broker 1.
    ReplicaFetcher newFetcher(Clock clock, ReplicationThrottle throttle, LongSupplier brokerEpoch) {
        FetcherSettings settings = ReplicaNode.Fetching.DEFAULTS.settings(2);
        return new ReplicaFetcher(
                new LeaderLink(
                        1,
                        this,
                        brokerEpoch,
                        new FetcherMeters("test", new PeerAddress("127.0.0.1", 1), clock),
                        new PartnerDeadlines(clock)),
                new FetchWindow(clock, new PipelineBudget(settings.pipelineBytesMax())),
                throttle,
                null,
                settings,
                RemoteStarts.newFailureLog());
    }

    /// Returns the number of requests that await a response.
    int waiting() {
        return waiting.size();
    }

    /// Returns the oldest pending request, which must be a fetch.
    FetchRequest oldest() {
        return (FetchRequest) waiting.element().request();
    }

    /// Returns the partitions of the oldest pending request, in request order.
    List<PartitionId> requestedPartitions() {
        return oldest().topics().stream()
                .flatMap(topic ->
                        topic.partitions().stream()
                                .map(each -> new PartitionId(topic.topicId(), each.partition())))
                .toList();
    }

    /// Returns the fetch offsets of the oldest pending request, by partition index.
    Map<Integer, Long> offsets() {
        return oldest().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(each -> each.partition(), each -> each.fetchOffset()));
    }

    int maxWaitMs() {
        return oldest().maxWaitMs();
    }

    /// Returns the partition indexes that the oldest request removes from the session.
    List<Integer> forgotten() {
        return oldest().forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /// Responds to the oldest request.
    void respond(int sessionId, Uuid topicId, PartitionData... partitions) {
        respond(new FetchResponse().sessionId(sessionId), topicId, partitions);
    }

    void respond(FetchResponse response, Uuid topicId, PartitionData... partitions) {
        var topic = new FetchableTopicResponse().topicId(topicId);
        topic.partitions().addAll(List.of(partitions));
        response.responses().add(topic);
        respondWith(response);
    }

    /// Responds to the oldest request with a response that throws `planted` when it is read.
    void respondWithError(Error planted) {
        var response =
                new FetchResponse()
                        .responses(
                                new AbstractList<>() {
                                    @Override
                                    public FetchableTopicResponse get(int index) {
                                        throw planted;
                                    }

                                    @Override
                                    public int size() {
                                        return 1;
                                    }
                                });
        respondWith(response);
    }

    void respondWith(Message response) {
        complete(new PeerOutcome.Responded<>(response, version));
    }

    /// Ends the oldest request.
    void complete(PeerOutcome<?> outcome) {
        Pending oldest = waiting.remove();
        loop.execute(() -> oldest.onDone().accept(outcome));
    }

    @Override
    public long untilReauthenticationMs() {
        return untilReauthenticationMs;
    }

    @Override
    public TaskQueue loop() {
        return loop;
    }

    @Override
    @SuppressWarnings("unchecked") // the response type matches the API of the request
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            RequestBuilder<Q> request,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone) {
        waiting.add(
                new Pending(
                        request.build(version),
                        outcome -> onDone.accept((PeerOutcome<R>) outcome)));
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
