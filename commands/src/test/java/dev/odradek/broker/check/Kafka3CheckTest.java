package dev.odradek.broker.check;

import static dev.odradek.metadata.MetadataVersion.V3_3_IV3;
import static dev.odradek.metadata.MetadataVersion.V3_5_IV2;
import static dev.odradek.metadata.MetadataVersion.V3_9_IV0;
import static dev.odradek.metadata.MetadataVersion.V4_0_IV3;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.Provenance;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.ConfigRecord;
import dev.odradek.wire.metadata.FeatureLevelRecord;
import dev.odradek.wire.metadata.RegisterBrokerRecord;
import dev.odradek.wire.metadata.TopicRecord;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class Kafka3CheckTest {
    private static final String AFTER = "message.timestamp.after.max.ms";
    private static final String BEFORE = "message.timestamp.before.max.ms";
    private static final String DIFFERENCE = "message.timestamp.difference.max.ms";
    private static final String ANY_FUTURE = "log." + AFTER + "=9223372036854775807";
    private static final String ONE_THREAD = "num.recovery.threads.per.data.dir=1";

    private final Map<String, String> file =
            new HashMap<>(
                    Map.of(
                            "process.roles", "broker,controller",
                            "node.id", "1",
                            "listeners", "PLAINTEXT://localhost:1,CONTROLLER://localhost:2",
                            "controller.listener.names", "CONTROLLER",
                            "controller.quorum.voters", "1@localhost:2"));
    private final Map<String, String> stored = new HashMap<>();
    private ClusterImage image = ClusterImage.EMPTY;

    @Test
    void usesTheRegisteredReleaseRatherThanTheFinalizedVersion() {
        finalizeAt(V3_3_IV3);
        register(V3_9_IV0);

        assertThat(lines()).containsExactly(ANY_FUTURE, ONE_THREAD);
        assertThat(messages(Kind.UNCHECKED)).isEmpty();
        assertThat(new Report(check(), false).status()).isEqualTo(Report.PASSED);
    }

    @Test
    void reportsNothingForKafka4() {
        finalizeAt(V4_0_IV3);
        set("odradek.legacy.requests=false");

        assertThat(check()).isEmpty();
    }

    @Test
    void reportsThatTheReleaseIsUnknown() {
        assertThat(messages(Kind.UNCHECKED)).singleElement().asString().contains("unknown");
        assertThat(lines()).isEmpty();

        finalizeAt(V3_9_IV0);
        register(V4_0_IV3);

        assertThat(messages(Kind.UNCHECKED))
                .singleElement()
                .asString()
                .contains("assume Kafka 3.9");
        assertThat(lines()).containsExactly(ANY_FUTURE, ONE_THREAD);
    }

    @Test
    void skipsSettingsThatAreInTheFileOrStored() {
        finalizeAt(V3_9_IV0);
        set("num.recovery.threads.per.data.dir=2");
        stored.put("log." + AFTER, "3600000");

        assertThat(lines()).isEmpty();
    }

    @Test
    void skipsBrokerSettingsOnAController() {
        finalizeAt(V3_3_IV3);
        set(
                "process.roles=controller",
                "listeners=CONTROLLER://localhost:2",
                "odradek.legacy.requests=false");

        assertThat(lines()).containsExactly("metadata.max.retention.bytes=-1");
    }

    /// `Kafka3SettingsIT` compares the manual with Kafka's jars.
    @Test
    void printsTheLinesOfTheManualWhichEndTheWarnings() throws IOException {
        finalizeAt(V3_3_IV3);
        set(
                "process.roles=broker",
                "node.id=2",
                "listeners=PLAINTEXT://localhost:1",
                "remote.log.storage.system.enable=true");
        var printed = new HashSet<>(lines());
        set("remote.log.manager.thread.pool.size=7");
        printed.addAll(lines());

        assertThat(
                        Pattern.compile("(?m)^\\| `([\\w.]+=[^`]+)`")
                                .matcher(Files.readString(Path.of("..", Kafka3Check.PAGE)))
                                .results()
                                .map(row -> row.group(1).replace("<n>", "7")))
                .containsExactlyInAnyOrderElementsOf(printed);
        printed.forEach(this::set);
        assertThat(lines()).isEmpty();
    }

    @Test
    void skipsTimestampsUnlessATopicUsesCreateTime() {
        finalizeAt(V3_9_IV0);
        set("log.message.timestamp.type=LogAppendTime", ONE_THREAD);
        topic("appended", Map.of(DIFFERENCE, "5"));
        assertThat(lines()).isEmpty();

        topic("created", Map.of("message.timestamp.type", "CreateTime"));
        assertThat(lines()).containsExactly(ANY_FUTURE);
    }

    @Test
    void translatesTheDifferenceOfABroker() {
        finalizeAt(V3_9_IV0);
        set("log." + DIFFERENCE + "=5", ONE_THREAD);
        assertThat(lines()).containsExactly("log." + AFTER + "=5", "log." + BEFORE + "=5");

        stored.put("log." + DIFFERENCE, "3600000");
        assertThat(lines()).containsExactly("log." + BEFORE + "=3600000");
    }

    @Test
    void translatesTheDifferencesOfTopics() {
        finalizeAt(V3_9_IV0);
        set(ANY_FUTURE, ONE_THREAD);
        topic("a", Map.of(DIFFERENCE, "5"));
        topic("b", Map.of(DIFFERENCE, "5"));
        topic("half", Map.of(DIFFERENCE, "6", AFTER, "7"));
        topic("unlimited", Map.of(DIFFERENCE, "9223372036854775807"));
        topic("malformed", Map.of(DIFFERENCE, "soon"));

        assertThat(lines()).containsExactly(AFTER + "=5," + BEFORE + "=5", BEFORE + "=6");
        assertThat(messages(Kind.WARNING).getFirst()).contains("topics: a, b.");
    }

    @Test
    void differenceOverridesAnExplicitlyUnlimitedDirection() {
        finalizeAt(V3_9_IV0);
        set(ANY_FUTURE, "log." + BEFORE + "=7", "log." + DIFFERENCE + "=9", ONE_THREAD);
        topic("own", Map.of(DIFFERENCE, "5", AFTER, "9223372036854775807"));
        topic("inherited", Map.of(BEFORE, "9223372036854775807"));
        topic("plain", Map.of());

        assertThat(lines()).containsExactly("log." + AFTER + "=9", AFTER + "=5", BEFORE + "=9");
        assertThat(messages(Kind.WARNING).getFirst()).contains("now means no limit");
    }

    @Test
    void differenceOfATopicOverridesTheBrokerOnlyBeforeKafka36() {
        finalizeAt(V3_5_IV2);
        set("log." + DIFFERENCE + "=9");
        topic("a", Map.of(DIFFERENCE, "5"));
        assertThat(lines()).contains(AFTER + "=5," + BEFORE + "=5");

        register(V3_9_IV0);
        assertThat(lines()).noneMatch(line -> line.endsWith("=5"));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "odradek.legacy.requests=false | Old clients",
                "delegation.token.master.key=hunter2 | rename it to delegation.token.secret.key",
                "offsets.commit.required.acks=1 | the whole ISR",
                "group.coordinator.new.enable=true | group.version",
                "group.coordinator.rebalance.protocols=classic,consumer | group.version"
            })
    void warnsOfLostFeature(String line, String expected) {
        finalizeAt(V3_9_IV0);
        set(ANY_FUTURE, ONE_THREAD, line);

        assertThat(messages(Kind.WARNING))
                .singleElement()
                .asString()
                .contains(expected)
                .doesNotContain("hunter2");
    }

    private void set(String... lines) {
        for (String line : lines) {
            String[] parts = line.split("=", 2);
            file.put(parts[0], parts[1]);
        }
    }

    private void finalizeAt(MetadataVersion version) {
        replay(
                new FeatureLevelRecord()
                        .name(MetadataVersion.FEATURE_NAME)
                        .featureLevel(version.level()));
    }

    private void register(MetadataVersion highest) {
        var record = new RegisterBrokerRecord().brokerId(1);
        record.features()
                .add(
                        new RegisterBrokerRecord.BrokerFeature()
                                .name(MetadataVersion.FEATURE_NAME)
                                .maxSupportedVersion(highest.level()));
        replay(record);
    }

    private void topic(String topic, Map<String, String> overrides) {
        replay(new TopicRecord().name(topic).topicId(new Uuid(1, image.topics().size())));
        overrides.forEach((name, value) ->
                replay(
                        new ConfigRecord()
                                .resourceType(ConfigResource.Type.TOPIC.code())
                                .resourceName(topic)
                                .name(name)
                                .value(value)));
    }

    private void replay(Message record) {
        var delta = new ImageDelta(image);
        delta.replay(new VersionedRecord(record, (short) 0));
        image = delta.apply(Provenance.NONE);
    }

    private List<Finding> check() {
        List<Finding> found = new ArrayList<>();
        BrokerConfig config = BrokerConfig.ofTool(file).withDynamic(stored, Map.of());
        new Kafka3Check(config, image, new Findings(found::add)).run();
        return found;
    }

    private List<String> messages(Kind kind) {
        return check().stream().filter(each -> each.kind() == kind).map(Finding::message).toList();
    }

    /// Returns the settings that the warnings end with.
    private List<String> lines() {
        return messages(Kind.WARNING).stream().map(each -> each.replaceFirst(".* ", "")).toList();
    }
}
