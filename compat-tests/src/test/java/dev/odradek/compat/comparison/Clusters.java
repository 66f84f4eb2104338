package dev.odradek.compat.comparison;

import dev.odradek.compat.harness.KafkaRelease;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.releases.MessageCodec;
import dev.odradek.compat.releases.ReleaseJars;
import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.jspecify.annotations.Nullable;

/// A cluster of Kafka and one of Odradek with the same drawn properties file. Starting Kafka costs
/// more than many seeds, so each pair serves ten consecutive ones. The follower is down in the last
/// three, and every third pair has Kafka 3.9.
final class Clusters implements AutoCloseable {
    /// A topic whose changes show how far the brokers have come.
    static final String MARKER = "marker";

    /// The topics that the follower had when it was stopped, with the replicas of their partitions.
    static final Map<String, List<List<Integer>>> ABANDONED =
            Map.of("offline", List.of(List.of(2)), "shrunk", List.of(List.of(2, 1), List.of(1, 2)));

    /// Topic settings under which every batch is accepted and kept as it is.
    static final Map<String, String> PLAIN_TOPIC =
            Map.of(
                    "cleanup.policy",
                    "delete",
                    "compression.type",
                    "producer",
                    "max.message.bytes",
                    "2000000",
                    "message.timestamp.type",
                    "CreateTime",
                    "message.timestamp.before.max.ms",
                    Long.toString(Long.MAX_VALUE),
                    "min.compaction.lag.ms",
                    "0",
                    "min.insync.replicas",
                    "1",
                    "retention.bytes",
                    "-1",
                    "retention.ms",
                    "-1");

    private static final int SEEDS = 10;
    private static final int SEEDS_WITH_FOLLOWER = 7;

    /// In Kafka 3, these settings belong to previews, or have stricter rules.
    private static final Pattern CHANGED_IN_KAFKA_4 =
            Pattern.compile("(group\\.(consumer|coordinator|share)|share|log\\.local)\\..*");

    /// The values of settings that are not drawn.
    private static final Map<String, String> BASE =
            Map.ofEntries(
                    Map.entry("controller.quorum.append.linger.ms", "0"),
                    Map.entry("broker.heartbeat.interval.ms", "200"),
                    Map.entry("broker.session.timeout.ms", "60000"),
                    Map.entry("replica.fetch.backoff.ms", "50"),
                    Map.entry("min.insync.replicas", "1"),
                    Map.entry("log.cleaner.enable", "false"),
                    Map.entry("log.initial.task.delay.ms", "0"),
                    Map.entry("log.retention.check.interval.ms", "100"),
                    Map.entry("log.segment.bytes", "16777216"),
                    Map.entry("log.message.timestamp.after.max.ms", "3600000"),
                    Map.entry("offsets.topic.replication.factor", "1"),
                    Map.entry("transaction.state.log.replication.factor", "1"),
                    Map.entry("transaction.state.log.min.isr", "1"),
                    Map.entry("share.coordinator.state.topic.replication.factor", "1"),
                    Map.entry("share.coordinator.state.topic.min.isr", "1"),
                    Map.entry("share.coordinator.state.topic.num.partitions", "2"));

    /// A result of each cluster.
    record Both<T>(T kafka, T odradek) {
        <R> Both<R> map(Function<T, R> function) {
            return new Both<>(function.apply(kafka), function.apply(odradek));
        }
    }

    private final long number;
    private final KafkaRelease release;
    private final @Nullable ReleaseJars legacyJars;
    private final MessageCodec codec;
    private final SettingDraw draw;
    private final SortedMap<String, String> drawn;
    private final Both<Side> sides;
    private final Map<String, List<Integer>> versions = new ConcurrentHashMap<>();
    private boolean isStarted;
    private boolean isFollowerUp = true;
    private int marks;

    /// Creates the clusters of a seed, without starting them.
    Clusters(long seed) throws IOException, ReflectiveOperationException {
        number = Math.floorDiv(seed, SEEDS);
        release = Math.floorMod(number, 3) == 2 ? KafkaRelease.LAST_OF_3 : KafkaRelease.REFERENCE;
        if (isLegacy()) {
            legacyJars = new ReleaseJars(release);
            codec = legacyJars.codec();
            Set<String> known = legacyJars.settingNames();
            draw =
                    new SettingDraw(name ->
                            known.contains(name) && !CHANGED_IN_KAFKA_4.matcher(name).matches());
        } else {
            legacyJars = null;
            codec = MessageCodec.REFERENCE;
            draw = new SettingDraw(_ -> true);
        }
        drawn = draw.forFile(new Dice(number).named("properties file"));
        Map<String, String> settings = new TreeMap<>(BASE);
        settings.putAll(drawn);
        String name = "comparison/from-seed-" + number * SEEDS;
        sides =
                new Both<>(
                        new Side(name, Node.Kind.KAFKA, release, codec, settings),
                        new Side(name, Node.Kind.ODRADEK, release, codec, settings));
    }

    boolean serves(long seed) {
        return Math.floorDiv(seed, SEEDS) == number;
    }

    /// Brings the clusters into the state in which a seed begins. Seeds must ascend.
    void prepare(long seed) {
        if (!isStarted) {
            isStarted = true;
            start();
        }
        if (isFollowerUp && Math.floorMod(seed, SEEDS) >= SEEDS_WITH_FOLLOWER) {
            stopFollower();
        }
    }

    void disconnect() throws IOException {
        sides.kafka().disconnect();
        sides.odradek().disconnect();
    }

    private void start() {
        each(Side::startLeader);
        // The internal topics are created while the leader is the only broker.
        for (int keyType = 0; keyType <= (isLegacy() ? 1 : 2); keyType++) {
            var keys = List.of("any:" + Uuid.ONE_UUID + ":0");
            Request find =
                    latest("FindCoordinator", Map.of("keyType", keyType, "coordinatorKeys", keys));
            each(side -> side.await("a coordinator", find, Side::succeeded));
        }
        Map<String, String> expiring = new HashMap<>(PLAIN_TOPIC);
        expiring.put("retention.ms", "1");
        require(Topics.create(this, MARKER, List.of(List.of(Side.LEADER)), expiring));
        each(Side::startFollower);
        awaitBrokers(2);
        // Kafka logs all its settings after each change, which would take much of a seed's time.
        for (int broker : isLegacy() ? List.<Integer>of() : List.of(Side.LEADER, Side.FOLLOWER)) {
            String name = Integer.toString(broker);
            sides.kafka()
                    .call(
                            Configs.set(this, Configs.LOGGERS, name, Map.of("root", "WARN"))
                                    .to(broker));
        }
    }

    private void stopFollower() {
        ABANDONED.forEach(
                (topic, replicas) -> require(Topics.create(this, topic, replicas, PLAIN_TOPIC)));
        awaitMetadata();
        each(Side::stopFollower);
        isFollowerUp = false;
        awaitBrokers(1);
    }

    private void awaitBrokers(int count) {
        Request metadata = latest("Metadata", Map.of("topics", List.of()));
        each(side ->
                side.await(
                        count + " brokers",
                        metadata,
                        response -> response.path("brokers").size() == count));
    }

    /// Waits until the running brokers have applied all earlier changes of the metadata. A broker
    /// shows a change before it has applied all of it, but not before it has applied the previous
    /// one. That is why the marker changes twice.
    void awaitMetadata() {
        String name = "delete.retention.ms";
        List<String> values = List.of(Integer.toString(++marks), Integer.toString(++marks));
        Request describe = Configs.describe(this, Configs.TOPIC, MARKER, List.of(name));
        List<Request> changes =
                values.stream()
                        .map(value -> Configs.set(this, Configs.TOPIC, MARKER, Map.of(name, value)))
                        .toList();
        each(side -> {
            for (int i = 0; i < values.size(); i++) {
                String value = values.get(i);
                side.await("the marker's topic", changes.get(i), Side::succeeded);
                for (int broker = Side.LEADER; broker <= (isFollowerUp ? 2 : 1); broker++) {
                    side.await(
                            "the marker " + value,
                            describe.to(broker),
                            response -> response.findPath("value").asText().equals(value));
                }
            }
        });
    }

    /// Sends a request that prepares a comparison, and fails unless both clusters accept it.
    void require(Request request) {
        each(side -> {
            var response = side.call(request);
            if (!Side.succeeded(response)) {
                throw new AssertionError("%s rejected %s: %s".formatted(side, request, response));
            }
        });
    }

    /// Applies a function to both clusters concurrently, so that their waits overlap.
    <T> Both<T> both(Function<Side, T> function) {
        var kafka =
                CompletableFuture.supplyAsync(
                        () -> function.apply(sides.kafka()), Thread::startVirtualThread);
        try {
            T odradek = function.apply(sides.odradek());
            return new Both<>(kafka.join(), odradek);
        } catch (CompletionException e) {
            throw new AssertionError(String.valueOf(e.getCause()), e);
        } finally {
            var _ = kafka.handle((_, _) -> true).join();
        }
    }

    void each(Consumer<Side> action) {
        both(side -> {
            action.accept(side);
            return side;
        });
    }

    /// Returns the result of one cluster.
    <T> T of(Side side, Both<T> results) {
        return side.equals(sides.kafka()) ? results.kafka() : results.odradek();
    }

    Both<Side> sides() {
        return sides;
    }

    /// Returns a request in the latest version of the Kafka release.
    Request latest(String api, Map<String, ?> fields) {
        return new Request(api, versions(api).getLast(), fields);
    }

    /// Draws a version. With Kafka 3.9, half of the draws are among those that Kafka 4 removed.
    int anyVersion(Dice dice, String api) {
        int firstCurrent = MessageCodec.REFERENCE.versions(api).getFirst();
        List<Integer> removed = versions(api).stream().filter(each -> each < firstCurrent).toList();
        return dice.pick(!removed.isEmpty() && dice.oneIn(2) ? removed : versions(api));
    }

    /// Draws a version within bounds.
    int anyVersion(Dice dice, String api, int min, int max) {
        return dice.pick(
                versions(api).stream().filter(each -> each >= min && each <= max).toList());
    }

    private List<Integer> versions(String api) {
        return versions.computeIfAbsent(api, codec::versions);
    }

    boolean isLegacy() {
        return !release.equals(KafkaRelease.REFERENCE);
    }

    boolean isFollowerUp() {
        return isFollowerUp;
    }

    SettingDraw draw() {
        return draw;
    }

    /// Returns the settings that were drawn for the properties file.
    SortedMap<String, String> drawn() {
        return drawn;
    }

    @Override
    public void close() throws IOException {
        try (var _ = legacyJars;
                var _ = sides.kafka()) {
            sides.odradek().close();
        }
    }

    @Override
    public String toString() {
        return "%s with the follower %s and %s"
                .formatted(release, isFollowerUp ? "up" : "down", drawn);
    }
}
