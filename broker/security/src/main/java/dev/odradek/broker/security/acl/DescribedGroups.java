package dev.odradek.broker.security.acl;

import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// What the rules about groups of the new protocols have in common, whose messages are each of a
/// type of their own. Source: Kafka 4.3.1 KafkaApis.
final class DescribedGroups {
    private DescribedGroups() {}

    /// Hides a group as a whole when it has a topic that the client may not know of.
    ///
    /// @param topics that a group has
    /// @param hidden what is told instead of a group
    static <R extends Message, G> void hide(
            CheckedRequest<?, R> request,
            Function<R, List<G>> groups,
            Function<G, Stream<String>> topics,
            UnaryOperator<G> hidden) {
        request.onResponse(response -> {
            List<G> described = groups.apply(response);
            List<String> all = described.stream().flatMap(topics).distinct().toList();
            request.foresee(DESCRIBE, TOPIC, Purpose.ACCESS, all, name -> name);
            described.replaceAll(group ->
                    topics.apply(group).allMatch(name -> request.may(DESCRIBE, TOPIC, name))
                            ? group
                            : hidden.apply(group));
        });
    }
}
