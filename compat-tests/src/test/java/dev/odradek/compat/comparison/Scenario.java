package dev.odradek.compat.comparison;

import com.fasterxml.jackson.databind.JsonNode;
import dev.odradek.compat.comparison.Setting.Scope;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/// The course of one seed. It changes broker settings, creates topics with settings of their own,
/// compares what the brokers do with them, and then removes all of that again.
final class Scenario {
    private static final String ALL_BROKERS = "";
    private static final String MIN_ISR = "min.insync.replicas";

    private final Clusters clusters;
    private final Comparison comparison;
    private final long seed;
    private final Dice dice;
    private final String local;
    private final String replicated;
    private final String backlog;
    private final Set<String> changedOnBrokers = new TreeSet<>();
    private final List<Log> logs = new ArrayList<>();

    /// The drawn retention settings of each topic, which apply only at the end.
    private final Map<String, Map<String, String>> retention = new TreeMap<>();

    Scenario(Clusters clusters, Comparison comparison, long seed) {
        this.clusters = clusters;
        this.comparison = comparison;
        this.seed = seed;
        this.dice = new Dice(seed);
        this.local = "local-" + seed;
        this.replicated = "replicated-" + seed;
        this.backlog = "backlog-" + seed;
    }

    void run() {
        changeBrokerSettings(dice.named("brokers"));
        Configs broker = Configs.of(clusters, Configs.BROKER, Integer.toString(Side.LEADER));
        var groups = new GroupSteps(clusters, comparison, dice.named("groups"), broker, seed);
        groups.configure();
        createTopic(local, List.of(Side.LEADER), 6);
        createTopic(replicated, List.of(Side.LEADER, Side.FOLLOWER), 2);
        clusters.awaitMetadata();
        for (Log log : logs) {
            Request latest = log.listOffsets(clusters, -1);
            clusters.each(side -> side.await("the leader of " + log, latest, Side::succeeded));
        }

        var writes = new WriteSteps(clusters, comparison, dice.named("writes"), broker, seed);
        var fetches = new FetchSteps(clusters, comparison, dice.named("fetches"), broker);
        var shares =
                new ShareSteps(clusters, comparison, dice.named("shares"), groups.group("share"));

        shares.join(logs.getFirst().topic());
        writes.produce(logs);
        logs.forEach(fetches::readAll);
        writes.deleteRecords(logs);
        fetches.fetch(logs);
        new QuerySteps(clusters, comparison, dice.named("queries")).query(logs);
        groups.commitAndJoin(logs.getFirst());
        shares.consume(logs);
        writes.endTransaction();
        new RetentionSteps(clusters, comparison).expire(logs, retention);
        clusters.require(Topics.delete(clusters, List.of(local, replicated)));
        new BacklogSteps(clusters, comparison, dice.named("backlog"), broker, backlog).copy();
    }

    /// Removes the topics and broker settings of the seed, also after a failure.
    void cleanUp() throws IOException {
        clusters.disconnect();
        Request delete = Topics.delete(clusters, List.of(local, replicated, backlog));
        clusters.each(side -> side.call(delete));
        restoreBrokerSettings();
    }

    private void changeBrokerSettings(Dice own) {
        Map<String, String> drawn = clusters.draw().dynamic(own, Scope.NODE);
        Set<String> names = new TreeSet<>(drawn.keySet());
        dropUntilAccepted(
                own,
                drawn,
                () ->
                        comparison.compare(
                                Configs.set(clusters, Configs.BROKER, ALL_BROKERS, drawn)));
        changedOnBrokers.addAll(names);
        clusters.awaitMetadata();
        names.addAll(clusters.drawn().keySet());
        names.removeIf(name -> name.startsWith("odradek."));
        comparison.compare(
                Configs.describe(clusters, Configs.BROKER, Integer.toString(Side.LEADER), names),
                comparison.exempts(Exemption.DEFAULTS_OF_KAFKA_4, clusters.isLegacy())
                        ? Comparison.without("readOnly", "configType")
                        : Comparison.without());
    }

    private void restoreBrokerSettings() {
        // With ELR, the cluster always has a value of this setting.
        if (!clusters.isLegacy() && changedOnBrokers.remove(MIN_ISR)) {
            var initial = Map.of(MIN_ISR, clusters.drawn().getOrDefault(MIN_ISR, "1"));
            clusters.require(Configs.set(clusters, Configs.BROKER, ALL_BROKERS, initial));
        }
        clusters.require(Configs.delete(clusters, Configs.BROKER, ALL_BROKERS, changedOnBrokers));
        clusters.awaitMetadata();
    }

    private void createTopic(String topic, List<Integer> replicas, int partitionsMax) {
        Dice own = dice.named(topic);
        Map<String, String> settings = new TreeMap<>(smallSegments(own));
        settings.putAll(clusters.draw().dynamic(own, Scope.TOPIC));
        var mask =
                comparison.exempts(Exemption.DEFAULTS_OF_KAFKA_4, clusters.isLegacy())
                        ? Comparison.without("configs")
                        : Comparison.without();
        comparison.compare(
                Topics.create(clusters, topic, List.of(), Map.of()).with("validateOnly", true),
                mask);
        var partitions = Collections.nCopies(1 + own.below(partitionsMax), replicas);
        dropUntilAccepted(
                own,
                settings,
                () ->
                        comparison.compare(
                                Topics.create(clusters, topic, partitions, settings)
                                        .with("validateOnly", true),
                                mask));
        if (settings.isEmpty()) {
            // The defaults of the brokers can contradict each other.
            settings.put("min.compaction.lag.ms", "0");
        }

        Map<String, String> deferred = new TreeMap<>();
        if (own.oneIn(3)) {
            // Few values of the table lie between the ages of the records.
            deferred.put("retention.ms", Long.toString(Duration.ofHours(3).toMillis()));
        }
        for (String name : RetentionSteps.SETTINGS) {
            if (settings.put(name, "-1") instanceof String drawn) {
                deferred.put(name, drawn);
            }
        }
        retention.put(topic, deferred);
        clusters.require(Topics.create(clusters, topic, partitions, settings));
        Request describe = Configs.describe(clusters, Configs.TOPIC, topic, settings.keySet());
        clusters.each(side -> side.await("the topic " + topic, describe, Side::succeeded));
        comparison.compare(describe);
        Configs configs = Configs.of(clusters, Configs.TOPIC, topic);
        for (int partition = 0; partition < partitions.size(); partition++) {
            logs.add(new Log(topic, partition, replicas.size() > 1, configs));
        }
    }

    /// Repeats a request without one of its settings until Kafka accepts it, or none is left.
    private static void dropUntilAccepted(
            Dice own, Map<String, String> settings, Supplier<JsonNode> request) {
        while (!Side.succeeded(request.get()) && !settings.isEmpty()) {
            settings.remove(own.pick(List.copyOf(settings.keySet())));
        }
    }

    /// Returns a setting with which most topics get several segments.
    private Map<String, String> smallSegments(Dice own) {
        return switch (own.below(5)) {
            case 0 -> Map.of();
            case 1 -> Map.of("segment.index.bytes", "36", "index.interval.bytes", "1");
            case 2 ->
                    clusters.isLegacy()
                            ? Map.of("segment.bytes", "1048576")
                            : Map.of("internal.segment.bytes", "30000");
            default -> Map.of("segment.ms", "9000000");
        };
    }
}
