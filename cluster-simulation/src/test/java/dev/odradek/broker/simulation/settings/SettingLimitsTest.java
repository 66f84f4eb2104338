package dev.odradek.broker.simulation.settings;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.cluster.SettingValues;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.broker.simulation.node.ClusterSetup;
import dev.odradek.broker.simulation.settings.ScriptedMember.Protocol;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.InitProducerIdResponse;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.List;
import java.util.Locale;
import java.util.function.LongSupplier;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a cluster with each time and size at its highest valid value, which is how operators say
/// "never" or "unlimited". Arithmetic on such a value must not overflow.
///
/// Also runs one with each number at its lowest valid values. No task may then repeat without
/// pause; the usual fix is `whenNotPositive` in the settings table.
@Tag("long")
class SettingLimitsTest extends SettingsFixture {
    private static final String BUSY =
            "remote.log.storage.system.enable=true topic:remote.storage.enable=true"
                    + " rlmm.config.remote.log.metadata.topic.num.partitions=1"
                    + " rlmm.config.remote.log.metadata.topic.replication.factor=1"
                    + " log.initial.task.delay.ms=0 log.retention.check.interval.ms=5000"
                    + " offsets.retention.check.interval.ms=5000 producer.id.expiration.check.interval.ms=5000"
                    + " transaction.remove.expired.transaction.cleanup.interval.ms=5000"
                    + " odradek.scrub.bytes.per.second=1000000 odradek.balancer.mode=heal ";

    /// Lets a short run include retention and copies to the remote tier.
    private static final String HURRIED =
            "log.retention.check.interval.ms=1000 remote.log.manager.task.interval.ms=500 ";

    /// A tiered topic cannot be compacted, so the cleaner's settings need another cluster.
    private static final String COMPACTED =
            "topic:cleanup.policy=compact log.cleaner.backoff.ms=500 ";

    /// At their highest values, these settings conflict with other defaults, or rightly keep a
    /// broker fenced.
    private static final Pattern EXCLUDED =
            Pattern.compile(
                    "^(broker|group).*heartbeat|^group\\.\\w+\\.min\\.|replica\\.fetch\\.wait");

    /// Several times the tasks that the test needs with default values.
    private static final long STEPS_MAX = 50_000;

    /// At their lowest values, these settings rightly fail the startup, or name another node.
    private static final Pattern PREVENTS_START =
            Pattern.compile(
                    "^(node|broker)\\.id|registration\\.timeout|startup\\.time|^internal\\.metadata\\.log");

    /// At their lowest values, these settings rightly make a broker reject the test's writes.
    private static final Pattern REJECTS_WRITES =
            Pattern.compile(
                    "message\\.(max\\.)?bytes|timestamp\\.before|internal\\.segment|transaction\\.max\\.timeout");

    /// Like [#STEPS_MAX], for the shorter runs with the lowest values.
    private static final long LOWEST_STEPS_MAX = 12_000;

    /// The further tasks for an interval of 1 ms. A loop of requests without any wait needs more.
    private static final long STEPS_PER_MS_MAX = 15;

    private LongSupplier stepsMax = () -> STEPS_MAX;

    private static Stream<Setting<?>> effectiveSettings() {
        return Stream.of(Scope.BROKER, Scope.TOPIC, Scope.GROUP)
                .flatMap(SettingValues::effectiveIn);
    }

    static Stream<String> highestValues() {
        return effectiveSettings()
                .filter(setting ->
                        setting.unit() != Unit.NONE && !EXCLUDED.matcher(setting.name()).find())
                .flatMap(setting ->
                        SettingValues.highestOfType(setting).stream()
                                .map(value -> assignment(setting, value)));
    }

    static Stream<String> lowestValues() {
        return effectiveSettings()
                .filter(SettingValues::isNumeric)
                .filter(setting -> !PREVENTS_START.matcher(setting.name()).find())
                .flatMap(setting ->
                        SettingValues.lowest(setting).stream()
                                .map(value ->
                                        prefix(setting)
                                                + setting
                                                + "="
                                                + value
                                                + companions(setting, value)));
    }

    /// Returns assignments of the other settings that would conflict with this value.
    private static String companions(Setting<?> setting, String value) {
        if (setting.name().matches("replica\\.(socket\\.timeout|lag\\.time\\.max)\\.ms")) {
            return " replica.fetch.wait.max.ms=" + value;
        }
        if (setting.name().endsWith("local.retention.ms")) {
            return " log.retention.ms=-1";
        }
        String name = setting.scope() == Scope.GROUP ? "group." + setting : setting.name();
        String kind = "^(group\\.\\w+\\.)(?:max\\.)?";
        return Stream.of(name.replaceFirst(kind, "$1"), name.replaceFirst(kind, "$1min."))
                .filter(bound -> !bound.equals(name))
                .filter(bound ->
                        Settings.find(Scope.BROKER, bound) instanceof Setting<?> found
                                && found.tryParse(value) != null)
                .map(bound -> " " + bound + "=" + value)
                .collect(joining());
    }

    private static String prefix(Setting<?> setting) {
        return setting.scope() == Scope.BROKER
                ? ""
                : setting.scope().name().toLowerCase(Locale.ROOT) + ":";
    }

    private static String assignment(Setting<?> setting, String value) {
        String bound = setting.name().replaceFirst("^(group\\.\\w+)\\.", "$1.max.");
        boolean isBounded =
                !bound.equals(setting.name()) && Settings.find(Scope.BROKER, bound) != null;
        boolean isBelowRetention = setting.name().matches(".*(local.retention|copy.lag).ms");
        return prefix(setting)
                + setting.name()
                + "="
                + value
                + (isBounded ? " " + bound + "=" + value : "")
                + (isBelowRetention ? " log.retention.ms=-1" : "");
    }

    @Override
    void prepare(ClusterNode node) {
        new ScriptedBucket().connect(node);
        cluster.timeline.afterEachStep(() -> {
            if (cluster.tasks.steps() > stepsMax.getAsLong()) {
                throw new AssertionError("A timer fires without pause");
            }
            if (node.startedMs() > 0 && node.id == 1) {
                throw new AssertionError("The node has exited");
            }
        });
    }

    @ParameterizedTest
    @MethodSource("highestValues")
    void servesClientsAndLosesNothing(String settings) {
        ClusterSetup setup = setup(1, 2, BUSY + settings);
        setup.spares = 1;
        launch(setup);
        createTopic("changelog", 1, 1);
        coordinator(CoordinatorType.GROUP);
        var producer = initProducer(60_000);
        createShareState();
        startSpare(2);
        createTopic(TOPIC, 1, 1, 2);
        var member = new ScriptedMember(this, protocolOf(settings), "a");
        assertError(member.beat().errorCode(), ErrorCode.NONE);

        write(1, 100);
        log().roll();
        commitTransaction(producer);
        run(20_000);
        write(1, 100);

        assertThat(offsets()).containsExactly(0L, 1L, 2L, 3L);
        assertThat(log().lastStableOffset()).isEqualTo(4);
        assertThat(log().activeSegmentBaseOffset()).isEqualTo(1);
        assertThat(log().hasProducer(producer.producerId())).isTrue();
        assertThat(partition(TOPIC).partitionEpoch())
                .as("changes of the leader or the ISR")
                .isZero();
        assertError(member.beat().errorCode(), ErrorCode.NONE);
        if (!settings.matches("group\\.(min|initial)\\..*")) {
            joinClassicGroup();
        }
        var describe = new DescribeTransactionsRequest().transactionalIds(List.of(GROUP));
        assertError(
                call(1, Apis.DESCRIBE_TRANSACTIONS, describe)
                        .transactionStates()
                        .getFirst()
                        .errorCode(),
                ErrorCode.NONE);
        restart(2);
        await(() -> partition(TOPIC).isr().size() == 2);
    }

    @ParameterizedTest
    @MethodSource("lowestValues")
    void servesClientsWithoutSpinning(String settings) {
        limitSteps(settings);
        boolean isOfCleaner =
                settings.matches(".*(cleaner|cleanable|compaction|delete\\.retention).*");
        ClusterSetup setup = setup(1, 2, (isOfCleaner ? COMPACTED : BUSY + HURRIED) + settings);
        setup.spares = 1;
        try {
            var _ = setup.config(1);
        } catch (InvalidSettingException _) {
            // The value conflicts with another setting, so no node runs with it.
            return;
        }
        launch(setup);
        createTopic("changelog", 1, 1);
        coordinator(CoordinatorType.GROUP);
        var producer = initProducer(60_000);
        createShareState();
        startSpare(2);
        createTopic(TOPIC, 1, 1, 2);
        short joinError = new ScriptedMember(this, protocolOf(settings), "a").beat().errorCode();
        if (REJECTS_WRITES.matcher(settings).find()) {
            produce(batch("key", new byte[100]));
            run(2_000);
            return;
        }
        assertError(joinError, ErrorCode.NONE);
        write(2, 100);
        log().roll();
        commitTransaction(producer);
        run(2_000);
        assertThat(log(2, TOPIC).lastStableOffset()).isEqualTo(4);

        // Backoffs apply only after failures. Node 2 loses its leader and its controller.
        node(1).machine.kill();
        run(3_000);
    }

    static Stream<String> lowestValuesBetweenNodes() {
        return lowestValues()
                .filter(
                        Pattern.compile("^(controller|metadata|broker|replica|request)\\.")
                                .asPredicate());
    }

    @ParameterizedTest
    @MethodSource("lowestValuesBetweenNodes")
    void failsOverWithoutSpinning(String settings) {
        limitSteps(settings);
        launch(setup(3, 3, settings));
        int controller = activeController().id;
        int successor = controller % 3 + 1;
        createTopic(TOPIC, 1, controller, successor);
        write(1, 100);

        node(controller).machine.kill();
        await(() -> partition(TOPIC).leader() == successor);
        run(1_000);

        write(1, 100);
        assertThat(offsets()).containsExactly(0L, 1L);
    }

    /// A leader that lacks the metadata of a partition rejects each fetch at once.
    @ParameterizedTest
    @MethodSource("lowestValuesBetweenNodes")
    void retriesRejectedFetchWithoutSpinning(String settings) {
        limitSteps(settings);
        launch(setup(1, 3, settings));
        cluster.cut(1, 2);
        createTopic(TOPIC, 1, 2, 3);
        run(2_000);
    }

    private void limitSteps(String settings) {
        long stepsPerMs = settings.matches("\\S+\\.ms=1\\b.*") ? STEPS_PER_MS_MAX : 0;
        stepsMax = () -> LOWEST_STEPS_MAX + stepsPerMs * nowMs();
    }

    /// The response needs a timer of the coordinator, which other timers must not block.
    private void joinClassicGroup() {
        var join =
                new JoinGroupRequest()
                        .groupId("classic")
                        .sessionTimeoutMs(60_000)
                        .rebalanceTimeoutMs(60_000)
                        .protocolType("test")
                        .protocols(List.of(new JoinGroupRequestProtocol().name("any")));
        assertError(call(1, Apis.JOIN_GROUP, 3, join).errorCode(), ErrorCode.NONE);
    }

    private void createShareState() {
        var state =
                new FindCoordinatorRequest()
                        .keyType((byte) 2)
                        .coordinatorKeys(List.of("g:" + topic("changelog").id() + ":0"));
        call(1, Apis.FIND_COORDINATOR, state);
    }

    private void commitTransaction(InitProducerIdResponse producer) {
        assertError(
                produce(transactional(producer.producerId(), producer.producerEpoch()), 12)
                        .errorCode(),
                ErrorCode.NONE);
        var end =
                new EndTxnRequest()
                        .transactionalId(GROUP)
                        .producerId(producer.producerId())
                        .producerEpoch(producer.producerEpoch())
                        .committed(true);
        assertError(call(1, Apis.END_TXN, end).errorCode(), ErrorCode.NONE);
    }

    private static Protocol protocolOf(String settings) {
        return settings.contains("share")
                ? Protocol.SHARE
                : settings.contains("streams") ? Protocol.STREAMS : Protocol.CONSUMER;
    }
}
