package dev.odradek.groups.streams;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.groups.ScenarioTopics;
import dev.odradek.groups.consumer.KafkaShard;
import dev.odradek.sim.Seeds;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.CopartitionGroup;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.Subtopology;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest.TopicInfo;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.kafka.common.errors.StreamsInvalidTopologyException;
import org.apache.kafka.common.message.StreamsGroupHeartbeatRequestData;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.common.utils.internals.LogContext;
import org.apache.kafka.coordinator.group.streams.StreamsTopology;
import org.apache.kafka.coordinator.group.streams.topics.InternalTopicManager;
import org.junit.jupiter.api.Test;

/// Configures random topologies against random topics, and checks that Kafka's
/// `InternalTopicManager` finds the same errors, missing topics, partition counts and task counts.
/// [Seeds] describes the options.
class TopologySetupAgreesWithKafkaTest {
    /// A strong reference, because the level of an unreferenced logger is lost. Kafka logs every
    /// topology error.
    private static final Logger LOG = Logger.getLogger("org.apache.kafka");

    static {
        LOG.setLevel(Level.SEVERE);
    }

    @Test
    void configuredTopologyMatchesKafka() {
        Seeds.forEach(
                3_000,
                seed -> {
                    var random = new Random(seed);
                    StreamsGroupHeartbeatRequest request = request(random);
                    ScenarioTopics topics = topics(random);

                    String ours = configureWithOdradek(request, topics);

                    assertThat(ours)
                            .as("%s", request)
                            .isEqualTo(configureWithKafka(request, topics));
                });
    }

    private static String configureWithOdradek(
            StreamsGroupHeartbeatRequest request, ScenarioTopics topics) {
        var topology =
                Topology.of(StreamsRecords.topology(Objects.requireNonNull(request.topology())));
        ConfiguredTopology configured = TopologySetup.configure(topology, topics.view());
        ConfiguredTopology.Problem problem = configured.problem();
        if (problem != null && problem.status() == null) {
            return "invalid: " + problem.detail();
        }
        var tasks = new TreeMap<String, Integer>();
        configured.subtopologies().forEach((id, work) -> tasks.put(id, work.taskCount()));
        var missing = new TreeMap<String, Integer>();
        configured.missing().forEach((name, topic) -> missing.put(name, topic.numPartitions()));
        return (problem == null ? "ready" : problem.status() + text(problem.detail()))
                + " "
                + tasks
                + " "
                + missing;
    }

    /// Drops the details that name an internal topic, because the choice depends on hash table
    /// order.
    private static String text(String detail) {
        return detail.matches("(Internal topics|Existing topic|Number of partitions) .*")
                ? ""
                : ": " + detail;
    }

    private static String configureWithKafka(
            StreamsGroupHeartbeatRequest request, ScenarioTopics topics) {
        var theirs =
                KafkaShard.toKafka(
                        request, 0, r -> new StreamsGroupHeartbeatRequestData(r, (short) 0));
        try {
            var configured =
                    InternalTopicManager.configureTopics(
                            new LogContext().logger(InternalTopicManager.class),
                            "g",
                            "m",
                            0,
                            StreamsTopology.fromHeartbeatRequest(theirs.topology()),
                            KafkaShard.image(topics.view()),
                            Time.SYSTEM);
            var tasks = new TreeMap<String, Integer>();
            configured
                    .subtopologies()
                    .ifPresent(
                            all -> all.forEach((id, each) -> tasks.put(id, each.numberOfTasks())));
            var missing = new TreeMap<String, Integer>();
            configured
                    .internalTopicsToBeCreated()
                    .forEach((name, topic) -> missing.put(name, topic.numPartitions()));
            return configured
                            .topicConfigurationException()
                            .map(e -> e.status() + text(String.valueOf(e.getMessage())))
                            .orElse("ready")
                    + " "
                    + tasks
                    + " "
                    + missing;
        } catch (StreamsInvalidTopologyException e) {
            return "invalid: " + e.getMessage();
        }
    }

    /// Returns a request with up to four subtopologies, connected by up to three repartition
    /// topics.
    private static StreamsGroupHeartbeatRequest request(Random random) {
        var all = new ArrayList<Subtopology>();
        int count = 1 + random.nextInt(4);
        for (int i = 0; i < count; i++) {
            var sources = new ArrayList<String>();
            for (int source = 0; source < 3; source++) {
                if (random.nextInt(4) == 0) {
                    sources.add("source-" + source);
                }
            }
            all.add(
                    new Subtopology()
                            .subtopologyId(Integer.toString(random.nextInt(4) + 4 * i))
                            .sourceTopics(sources)
                            .repartitionSinkTopics(new ArrayList<>())
                            .repartitionSourceTopics(new ArrayList<>())
                            .stateChangelogTopics(
                                    random.nextBoolean()
                                            ? List.of()
                                            : List.of(new TopicInfo().name("changelog-" + i))));
        }
        for (int i = 0; i < 3; i++) {
            if (random.nextBoolean()) {
                var repartition =
                        new TopicInfo()
                                .name("between-" + i)
                                .partitions(random.nextInt(3) == 0 ? 1 + random.nextInt(3) : 0);
                all.get(random.nextInt(count)).repartitionSourceTopics().add(repartition);
                if (random.nextInt(8) > 0) {
                    all.get(random.nextInt(count)).repartitionSinkTopics().add(repartition.name());
                }
            }
        }
        for (Subtopology each : all) {
            if (each.sourceTopics().isEmpty() && each.repartitionSourceTopics().isEmpty()) {
                each.sourceTopics().add("source-0");
            }
            if (random.nextInt(3) == 0) {
                each.copartitionGroups(List.of(copartitionGroup(each, random)));
            }
        }
        return new StreamsGroupHeartbeatRequest()
                .topology(new StreamsGroupHeartbeatRequest.Topology().subtopologies(all));
    }

    private static CopartitionGroup copartitionGroup(Subtopology subtopology, Random random) {
        return new CopartitionGroup()
                .sourceTopics(randomIndexes(subtopology.sourceTopics().size(), random))
                .repartitionSourceTopics(
                        randomIndexes(subtopology.repartitionSourceTopics().size(), random));
    }

    private static List<Short> randomIndexes(int count, Random random) {
        var indexes = new ArrayList<Short>();
        for (short i = 0; i < count; i++) {
            if (random.nextInt(4) > 0) {
                indexes.add(i);
            }
        }
        return indexes;
    }

    private static ScenarioTopics topics(Random random) {
        var topics = new ScenarioTopics();
        int usual = 1 + random.nextInt(3);
        for (int i = 0; i < 3; i++) {
            if (random.nextInt(10) > 0) {
                topics.put("source-" + i, random.nextBoolean() ? usual : 1 + random.nextInt(3));
            }
            if (random.nextInt(6) == 0) {
                topics.put("between-" + i, usual);
            }
            if (random.nextInt(6) == 0) {
                topics.put("changelog-" + i, usual);
            }
        }
        return topics;
    }
}
