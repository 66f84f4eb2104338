package dev.odradek.groups;

import dev.odradek.base.text.LinearPattern;
import dev.odradek.groups.consumer.RegexResolver;
import dev.odradek.groups.heartbeat.TopicsView;
import dev.odradek.groups.shard.ClientContext;
import dev.odradek.wire.codec.Uuid;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Topic metadata that the test changes directly, and a regular expression resolver for it.
public final class ScenarioTopics implements RegexResolver {
    private record Topic(Uuid id, int partitions) {}

    private record View(
            long version,
            long newestTopicVersion,
            Map<String, Topic> topics,
            boolean offsetsCarryTopicIds)
            implements TopicsView {
        @Override
        public long contentVersion() {
            return version;
        }

        @Override
        public Set<String> names() {
            return topics.keySet();
        }

        @Override
        public Uuid idOf(String name) {
            Topic topic = topics.get(name);
            return topic == null ? Uuid.ZERO : topic.id();
        }

        @Override
        public @Nullable String nameOf(Uuid topicId) {
            for (var topic : topics.entrySet()) {
                if (topic.getValue().id().equals(topicId)) {
                    return topic.getKey();
                }
            }
            return null;
        }

        @Override
        public int partitionCount(Uuid topicId) {
            for (Topic topic : topics.values()) {
                if (topic.id().equals(topicId)) {
                    return topic.partitions();
                }
            }
            throw new AssertionError("Unknown topic ID " + topicId);
        }

        @Override
        public List<String> racks(Uuid topicId, int partition) {
            return List.of("rack-" + partition % 2, "rack-2");
        }
    }

    private View view = new View(1, 1, Map.of(), true);
    private final Map<String, Integer> deletions = new HashMap<>();
    private final Set<String> denied = new TreeSet<>();
    private final Queue<Runnable> lookups = new ArrayDeque<>();
    private boolean lookupsSucceed = true;

    public TopicsView view() {
        return view;
    }

    /// Returns the ID of the first topic with this name. IDs of recreated topics fall into the same
    /// bucket in small hash tables.
    public static Uuid id(String name) {
        return id(name, 0);
    }

    private static Uuid id(String name, long deletions) {
        return new Uuid(name.hashCode(), 1 + (deletions << 4));
    }

    /// Creates a topic or changes its partition count.
    public void put(String name, int partitions) {
        var topics = new TreeMap<>(view.topics());
        Uuid id = id(name, deletions.getOrDefault(name, 0));
        boolean isNew = topics.put(name, new Topic(id, partitions)) == null;
        long version = view.version() + 1;
        view =
                new View(
                        version,
                        isNew ? version : view.newestTopicVersion(),
                        topics,
                        view.offsetsCarryTopicIds());
    }

    public void delete(String name) {
        lose(name);
        deletions.merge(name, 1, Integer::sum);
    }

    /// Removes a topic as a quorum that loses metadata does. [#put] restores it with the same ID.
    public void lose(String name) {
        var topics = new TreeMap<>(view.topics());
        topics.remove(name);

        view =
                new View(
                        view.version() + 1,
                        view.newestTopicVersion(),
                        topics,
                        view.offsetsCarryTopicIds());
    }

    /// Simulates a cluster that may still have Kafka 3.3 brokers.
    public void withOldBrokers() {
        view = new View(view.version(), view.newestTopicVersion(), view.topics(), false);
    }

    /// Sets whether regular expression lookups succeed.
    public void lookupsSucceed(boolean value) {
        lookupsSucceed = value;
    }

    /// Denies members permission to describe the topic.
    public void denyDescribe(String name) {
        denied.add(name);
    }

    @Override
    public void resolve(
            ClientContext member, Set<String> regexes, Consumer<@Nullable Resolved> onResolved) {
        Set<String> all = Set.copyOf(regexes);
        lookups.add(() -> {
            var found = new HashMap<String, Set<String>>();
            for (String regex : all) {
                LinearPattern pattern = LinearPattern.compile(regex);
                var names = new HashSet<>(view.topics().keySet());
                names.removeIf(name -> denied.contains(name) || !pattern.matches(name));
                found.put(regex, names);
            }
            onResolved.accept(lookupsSucceed ? new Resolved(view.version(), found) : null);
        });
    }

    /// Completes all pending regular expression lookups.
    public void completeLookups() {
        while (!lookups.isEmpty()) {
            lookups.remove().run();
        }
    }
}
