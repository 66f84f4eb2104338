package dev.odradek.broker.console.cluster;

import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.TOPIC;

import dev.odradek.broker.console.cluster.ClusterCounts.Counts;
import dev.odradek.broker.console.json.Refusal;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicImage;
import dev.odradek.metadata.TopicsImage;
import java.util.List;
import java.util.function.Predicate;

/// The topics that a user may describe. Other topics appear not to exist.
public final class Topics {
    private final ConsoleNode node;
    private final Rights rights;
    private final ClusterCounts counts;

    /// The topics that a user may describe, valid until topics or permissions change.
    ///
    /// @param list the topics, sorted by name
    /// @param counts the counts for `list`, computed lazily because few pages need them
    record Seen(TopicsImage of, long rights, List<TopicImage> list, FromTopics<Counts> counts) {
        @SuppressWarnings(
                "ReferenceEquality") // comparing all topics would take longer than recomputing
        boolean isOf(TopicsImage topics, long changes) {
            return of == topics && rights == changes;
        }
    }

    public Topics(ConsoleNode node, Rights rights) {
        this.node = node;
        this.rights = rights;
        this.counts = new ClusterCounts(node.clock());
    }

    /// @throws Refusal if the topic does not exist or the user may not describe it
    public TopicImage find(Visitor visitor, String name) {
        TopicImage topic = node.image().topics().topic(name);
        if (topic == null || !rights.may(visitor, DESCRIBE, TOPIC, name)) {
            throw Refusal.noTopic(name);
        }
        return topic;
    }

    /// Returns the matching topics that the user may describe, sorted by name.
    public List<TopicImage> all(
            Visitor visitor, ClusterImage image, Predicate<TopicImage> isWanted) {
        return (rights.authorization().isEnabled()
                        ? seen(visitor, image.topics()).list().stream()
                        : image.topics().byName().values().stream())
                .filter(isWanted)
                .toList();
    }

    private Seen seen(Visitor visitor, TopicsImage topics) {
        Seen known = visitor.topics();
        long changes = rights.changes(visitor);
        if (known == null || !known.isOf(topics, changes)) {
            List<TopicImage> allowed =
                    rights.allowed(
                            visitor,
                            DESCRIBE,
                            TOPIC,
                            List.copyOf(topics.byName().values()),
                            TopicImage::name);
            known =
                    new Seen(
                            topics,
                            changes,
                            allowed,
                            new FromTopics<>(_ -> ClusterCounts.of(allowed)));
            visitor.topics(known);
        }
        return known;
    }

    /// @param seesAll whether the user may see the counts for the whole cluster
    public Counts counts(Visitor visitor, ClusterImage image, boolean seesAll) {
        return seesAll
                ? counts.of(image.topics())
                : seen(visitor, image.topics()).counts().of(image.topics());
    }
}
