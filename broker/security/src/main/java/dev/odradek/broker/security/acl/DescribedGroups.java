package dev.odradek.broker.security.acl;

import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.wire.codec.Message;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/// Logic shared by the describe rules of consumer, share and streams groups, whose messages have no
/// common type. Source: Kafka 4.3.1 KafkaApis.
final class DescribedGroups {
    private DescribedGroups() {}

    /// Hides a group entirely if it uses a topic that the client may not describe.
    ///
    /// @param topics returns the topics that a group uses
    /// @param hidden returns the error entry that replaces a group
    static <R extends Message, G> void hide(
            CheckedRequest<?, R> request,
            Function<R, List<G>> groups,
            Function<G, Stream<String>> topics,
            UnaryOperator<G> hidden) {
        request.onResponse(response -> {
            List<G> described = groups.apply(response);
            List<String> all = described.stream().flatMap(topics).distinct().toList();
            request.preauthorize(DESCRIBE, TOPIC, Purpose.ACCESS, all, name -> name);
            described.replaceAll(group ->
                    topics.apply(group).allMatch(name -> request.isAllowed(DESCRIBE, TOPIC, name))
                            ? group
                            : hidden.apply(group));
        });
    }
}
