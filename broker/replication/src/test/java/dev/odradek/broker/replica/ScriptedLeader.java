package dev.odradek.broker.replica;

import dev.odradek.base.task.TaskQueue;
import dev.odradek.broker.peer.PeerChannel;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.wire.Api;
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
import java.util.stream.Collectors;

/// A channel to a leader that answers fetches as it is told, the oldest first.
final class ScriptedLeader implements PeerChannel {
    private static final short VERSION = 17;

    private final TaskQueue loop;
    private final Queue<Fetch> waiting = new ArrayDeque<>();

    private record Fetch(FetchRequest request, Consumer<FetchResponse> answer) {}

    ScriptedLeader(TaskQueue loop) {
        this.loop = loop;
    }

    /// How many fetches wait for an answer.
    int waiting() {
        return waiting.size();
    }

    /// The partitions in the oldest request that waits, in its order.
    List<FollowedPartition.Key> named() {
        return waiting.element().request().topics().stream()
                .flatMap(topic ->
                        topic.partitions().stream()
                                .map(each ->
                                        new FollowedPartition.Key(
                                                topic.topicId(), each.partition())))
                .toList();
    }

    /// The fetch offsets in the oldest request that waits, by partition index.
    Map<Integer, Long> offsets() {
        return waiting.element().request().topics().stream()
                .flatMap(topic -> topic.partitions().stream())
                .collect(Collectors.toMap(each -> each.partition(), each -> each.fetchOffset()));
    }

    /// The partition indexes that the oldest request removes from the session.
    List<Integer> forgotten() {
        return waiting.element().request().forgottenTopicsData().stream()
                .flatMap(topic -> topic.partitions().stream())
                .toList();
    }

    /// Answers the oldest request.
    void answer(int sessionId, Uuid topicId, PartitionData... partitions) {
        var response = new FetchResponse().sessionId(sessionId);
        var topic = new FetchableTopicResponse().topicId(topicId);
        topic.partitions().addAll(List.of(partitions));
        response.responses().add(topic);
        Fetch answered = waiting.remove();
        loop.execute(() -> answered.answer().accept(response));
    }

    /// Answers the oldest request with what cannot be read.
    void answerThatThrows(Error planted) {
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
        Fetch answered = waiting.remove();
        loop.execute(() -> answered.answer().accept(response));
    }

    @Override
    public TaskQueue loop() {
        return loop;
    }

    @Override
    @SuppressWarnings("unchecked") // the response is that of the request's API
    public <Q extends Message, R extends Message> void send(
            Api<Q, R> api,
            RequestBuilder<Q> request,
            int timeoutMs,
            Consumer<PeerOutcome<R>> onDone) {
        waiting.add(
                new Fetch(
                        (FetchRequest) request.build(VERSION),
                        response ->
                                onDone.accept(new PeerOutcome.Responded<>((R) response, VERSION))));
    }

    @Override
    public void close() {}
}
