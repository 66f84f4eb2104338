package dev.odradek.groups.sharestate;

import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/// One of the share state APIs in [ShareStateApis]. Their requests and responses all have the
/// structure below. This class splits the messages by share partition and reassembles them, because
/// share partitions can have different coordinators.
///
/// ```
/// request:  group ID, topics (ID, partitions)       response:  results (topic ID, partitions)
/// ```
///
/// @param <Q> the request type
/// @param <R> the response type
/// @param <P> the per-partition request data
/// @param <A> the per-partition result
public final class ShareStateApi<Q extends Message, R extends Message, P, A> {
    /// The request data or result of one partition, with its topic ID.
    public record Part<T>(Uuid topicId, T content) {}

    /// Accessors for the topic list of a message.
    record Topics<T, E>(
            Function<T, Uuid> topicId,
            Function<T, List<E>> partitions,
            BiFunction<Uuid, List<E>, T> topic) {

        /// Flattens the topics into their partitions, in order.
        List<Part<E>> parts(List<T> topics) {
            var parts = new ArrayList<Part<E>>();
            for (T each : topics) {
                for (E partition : partitions.apply(each)) {
                    parts.add(new Part<>(topicId.apply(each), partition));
                }
            }
            return parts;
        }

        /// Groups partitions by topic, with topics in order of first appearance.
        List<T> of(List<Part<E>> parts) {
            var byTopic = new LinkedHashMap<Uuid, List<E>>();
            for (Part<E> part : parts) {
                byTopic.computeIfAbsent(part.topicId(), _ -> new ArrayList<>()).add(part.content());
            }
            var topics = new ArrayList<T>(byTopic.size());
            byTopic.forEach((id, elements) -> topics.add(topic.apply(id, elements)));
            return topics;
        }
    }

    /// Accessors that split and build requests.
    ///
    /// @param index returns the partition index
    record Requests<Q, P>(
            Function<Q, String> groupId,
            Function<Q, List<Part<P>>> parts,
            BiFunction<String, List<Part<P>>, Q> of,
            ToIntFunction<P> index) {}

    /// Accessors that split and build responses.
    record Responses<R, A>(
            Function<R, List<Part<A>>> parts,
            Function<List<Part<A>>, R> of,
            ToIntFunction<A> index,
            Function<A, Short> errorCode,
            ErrorResultFactory<A> error) {}

    /// Builds the result of a partition that failed.
    @FunctionalInterface
    interface ErrorResultFactory<A> {
        A of(int index, short errorCode, @Nullable String message);
    }

    private final Api<Q, R> api;
    private final Requests<Q, P> requests;
    private final Responses<R, A> responses;

    ShareStateApi(Api<Q, R> api, Requests<Q, P> requests, Responses<R, A> responses) {
        this.api = api;
        this.requests = requests;
        this.responses = responses;
    }

    public Api<Q, R> api() {
        return api;
    }

    public String groupId(Q request) {
        return requests.groupId().apply(request);
    }

    /// Returns the partitions of a request, in order.
    public List<Part<P>> parts(Q request) {
        return requests.parts().apply(request);
    }

    public Q request(String groupId, List<Part<P>> parts) {
        return requests.of().apply(groupId, parts);
    }

    public SharePartitionKey key(String groupId, Part<P> part) {
        return new SharePartitionKey(
                groupId, part.topicId(), requests.index().applyAsInt(part.content()));
    }

    /// Returns the partition results of a response, in order.
    public List<Part<A>> results(R response) {
        return responses.parts().apply(response);
    }

    public R response(List<Part<A>> results) {
        return responses.of().apply(results);
    }

    /// Returns the partition index of a result.
    public int index(A result) {
        return responses.index().applyAsInt(result);
    }

    public ErrorCode error(A result) {
        return ErrorCode.of(responses.errorCode().apply(result));
    }

    public Part<A> errorResult(SharePartitionKey key, ErrorCode error, String message) {
        return new Part<>(
                key.topicId(), responses.error().of(key.partition(), error.code(), message));
    }
}
