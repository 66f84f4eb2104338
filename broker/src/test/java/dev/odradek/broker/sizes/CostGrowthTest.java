package dev.odradek.broker.sizes;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.ApiKey;
import java.io.IOException;
import java.io.StringReader;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import java.util.function.LongBinaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/// Counts what each request costs a node, and again after every [Dimension] has grown tenfold. A
/// request for one item must cost about the same, and one for all items at most proportionally
/// more.
@Tag("long")
@EnabledOnOs(OS.LINUX)
class CostGrowthTest {
    private static final int FACTOR = 10;
    private static final int ROUNDS = 5;

    /// Allows for deeper trees, and for buffers that grow in steps.
    private static final int TOLERANCE = 2;

    private static final Cost NOISE = new Cost(20, 2_000, 20_000);

    /// The pages and APIs that do not list a dimension.
    private static final Pattern CONSTANT =
            Pattern.compile(
                    "one .*|/health/(live|ready|storage|quorum)|/console/api/(me|records?|configs|subject|users|quorum)(\\?.*)?|registry .*\\*.*|DESCRIBE_(CLUSTER|QUORUM)|LIST_PARTITION_REASSIGNMENTS");

    private static final List<ApiKey> BY_ITEM =
            List.of(
                    ApiKey.METADATA,
                    ApiKey.DESCRIBE_TOPIC_PARTITIONS,
                    ApiKey.LIST_OFFSETS,
                    ApiKey.DESCRIBE_LOG_DIRS,
                    ApiKey.DESCRIBE_CONFIGS,
                    ApiKey.DESCRIBE_ACLS,
                    ApiKey.DESCRIBE_TRANSACTIONS,
                    ApiKey.OFFSET_FETCH,
                    ApiKey.DESCRIBE_GROUPS,
                    ApiKey.CONSUMER_GROUP_DESCRIBE,
                    ApiKey.SHARE_GROUP_DESCRIBE,
                    ApiKey.STREAMS_GROUP_DESCRIBE,
                    ApiKey.DESCRIBE_SHARE_GROUP_OFFSETS);

    private static final String CATCH_UP = "fetch all partitions";

    private int names;

    /// The counts of all threads except the test's own.
    private record Cost(long reads, long writtenBytes, long allocatedBytes) {
        static Cost soFar() throws IOException {
            var threads = (com.sun.management.ThreadMXBean) ManagementFactory.getThreadMXBean();
            return of("self", threads.getTotalThreadAllocatedBytes())
                    .with(
                            of("thread-self", threads.getCurrentThreadAllocatedBytes()),
                            Math::subtractExact);
        }

        private static Cost of(String task, long allocatedBytes) throws IOException {
            var io = new Properties();
            io.load(new StringReader(Files.readString(Path.of("/proc", task, "io"))));
            return new Cost(
                    Long.parseLong(io.getProperty("syscr")),
                    Long.parseLong(io.getProperty("wchar")),
                    allocatedBytes);
        }

        /// Returns the most that `factor` times the work may cost.
        Cost times(int factor) {
            return with(NOISE, (count, noise) -> factor * (TOLERANCE * count + noise));
        }

        Cost with(Cost other, LongBinaryOperator each) {
            return new Cost(
                    each.applyAsLong(reads, other.reads),
                    each.applyAsLong(writtenBytes, other.writtenBytes),
                    each.applyAsLong(allocatedBytes, other.allocatedBytes));
        }

        @Override
        public String toString() {
            return "%,7d %,11d %,13d".formatted(reads, writtenBytes, allocatedBytes);
        }
    }

    @Test
    void noCostGrowsWithWhatItDoesNotTouch(@TempDir Path root) throws Exception {
        Site site = Site.in(root);
        // With these limits, the smaller node is above them too.
        try (var _ =
                        site.node()
                                .with("odradek.lag.offsets.max", "5000")
                                .with("odradek.scrub.bytes.per.second", "0")
                                .format()
                                .start();
                var population = new Population(site)) {
            Map<String, Cost> small = measure(site, population, 1);
            Map<String, Cost> large = measure(site, population, FACTOR);
            var excessive = new ArrayList<String>();
            System.out.println("Reads, bytes written and bytes allocated, at N and at 10 N");
            small.forEach((name, before) -> {
                Cost after = requireNonNull(large.get(name));
                // Which bytes of a long response count as written depends on the system calls that
                // send it.
                Cost allowed =
                        CONSTANT.matcher(name).matches()
                                ? before.times(1)
                                : before.times(FACTOR)
                                        .with(new Cost(0, Long.MAX_VALUE, 0), Math::max);
                String row = "%s | %s | %s".formatted(before, after, name);
                System.out.println(row);
                if (!after.with(allowed, Math::min).equals(after)
                        || (name.equals(CATCH_UP) && after.reads() > before.times(1).reads())) {
                    excessive.add(row);
                }
            });
            assertThat(excessive).isEmpty();
        }
    }

    private Map<String, Cost> measure(Site site, Population population, int percent)
            throws Exception {
        for (Dimension each : Dimension.values()) {
            population.grow(each, each.design / 100 * percent);
        }
        var looks = new Looks(site, population);
        Map<String, Looks.Look> table = looks.all();
        BY_ITEM.forEach(key -> table.put("one " + key, wire -> wire.call(looks.call(key, 1))));
        table.put(
                CATCH_UP,
                wire ->
                        wire.call(
                                Calls.fetch(
                                        population.localTopics(),
                                        Population.PARTITIONS_PER_TOPIC)));
        table.put(
                "one subject prefix",
                _ -> site.skim(site.registry("/subjects?subjectPrefix=" + Population.topic(0))));
        table.put("one new schema", _ -> site.register(newName()));
        addChanges(table);
        var costs = new LinkedHashMap<String, Cost>();
        try (Wire wire = site.connect()) {
            for (var row : table.entrySet()) {
                // The least of several rounds excludes periodic work.
                for (int round = 0; round < ROUNDS; round++) {
                    Cost before = Cost.soFar();
                    row.getValue().run(wire);
                    costs.merge(
                            row.getKey(),
                            Cost.soFar().with(before, Math::subtractExact),
                            (one, other) -> one.with(other, Math::min));
                }
            }
        }
        return costs;
    }

    private void addChanges(Map<String, Looks.Look> table) {
        String topic = Population.PROBE;
        table.put(
                "one new producer",
                wire -> wire.call(Calls.produce(topic, 1, names++, System.currentTimeMillis())));
        table.put(
                "one deletion of records",
                wire -> wire.call(Calls.deleteRecords(topic, 1, names++)));
        table.put("one commit", wire -> wire.call(Calls.commit(newName(), List.of(topic), 1)));
        table.put(
                "one consumer",
                wire -> wire.call(Calls.joinConsumerGroup(newName(), "member", topic)));
        table.put(
                "one share consumer",
                wire -> wire.call(Calls.joinShareGroup(newName(), "member", topic)));
        table.put(
                "one Streams member",
                wire -> wire.call(Calls.joinStreamsGroup(newName(), "member", topic)));
        table.put("one transactional ID", wire -> wire.await(Calls.initProducer(newName())));
        table.put("one quota", wire -> wire.call(Calls.setQuota(newName())));
        table.put(
                "one topic setting",
                wire ->
                        wire.call(
                                Calls.configure(
                                        topic, "segment.jitter.ms", Integer.toString(names++))));
        table.put(
                "one ACL, created and deleted",
                wire -> {
                    String name = newName();
                    wire.call(Calls.createAcls(List.of(name)));
                    wire.call(Calls.deleteAcls(name));
                });
        table.put("one topic, created and deleted", wire -> createAndDelete(wire, 1, Map.of()));
        table.put(
                "one tiered topic, created and deleted",
                wire -> createAndDelete(wire, 1, Map.of("remote.storage.enable", "true")));
        table.put(
                "one batch of compacted topics, created and deleted",
                wire -> createAndDelete(wire, 20, Map.of("cleanup.policy", "compact")));
    }

    private void createAndDelete(Wire wire, int count, Map<String, String> configs)
            throws Exception {
        List<String> topics = Calls.each(0, count, _ -> newName());
        wire.call(Calls.createTopics(topics, 1, 1, configs));
        wire.await(Calls.produce(topics.getLast(), 1, -1, System.currentTimeMillis()));
        wire.call(Calls.deleteTopics(topics));
    }

    private String newName() {
        return "prod.new." + names++;
    }
}
