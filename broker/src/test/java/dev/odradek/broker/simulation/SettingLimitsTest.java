package dev.odradek.broker.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.setting.Unit;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.ScriptedMember.Protocol;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DescribeTransactionsRequest;
import dev.odradek.wire.message.EndTxnRequest;
import dev.odradek.wire.message.FindCoordinatorRequest;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Runs a cluster with each time and size at its highest valid value, which is how operators say
/// "never" or "unlimited". Arithmetic on such a value must not overflow.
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

    /// At their highest values, these settings conflict with other defaults, or rightly keep a
    /// broker fenced.
    private static final Pattern EXCLUDED =
            Pattern.compile(
                    "^(broker|group).*heartbeat|^group\\.\\w+\\.min\\.|replica\\.fetch\\.wait");

    /// Several times the tasks that the test needs with default values.
    private static final long STEPS_MAX = 50_000;

    static Stream<String> highestValues() {
        return Settings.all().stream()
                .filter(setting ->
                        Set.of(Scope.BROKER, Scope.TOPIC, Scope.GROUP).contains(setting.scope()))
                .filter(setting ->
                        setting.supportLevel() == SupportLevel.SUPPORTED
                                || setting.supportLevel() == SupportLevel.FOR_CONTROLLERS)
                .filter(setting ->
                        setting.unit() != Unit.NONE && !EXCLUDED.matcher(setting.name()).find())
                .flatMap(setting ->
                        Stream.of(Long.MAX_VALUE, Integer.MAX_VALUE)
                                .map(String::valueOf)
                                .filter(value -> setting.tryParse(value) != null)
                                .limit(1)
                                .map(value -> assignment(setting, value)));
    }

    private static String assignment(Setting<?> setting, String value) {
        String prefix =
                setting.scope() == Scope.BROKER
                        ? ""
                        : setting.scope().name().toLowerCase(Locale.ROOT) + ":";
        String bound = setting.name().replaceFirst("^(group\\.\\w+)\\.", "$1.max.");
        boolean isBounded =
                !bound.equals(setting.name()) && Settings.find(Scope.BROKER, bound) != null;
        boolean isBelowRetention = setting.name().matches(".*(local.retention|copy.lag).ms");
        return prefix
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
            if (cluster.tasks.steps() > STEPS_MAX) {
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
        var state =
                new FindCoordinatorRequest()
                        .keyType((byte) 2)
                        .coordinatorKeys(List.of("g:" + topic("changelog").id() + ":0"));
        call(1, Apis.FIND_COORDINATOR, state);
        startSpare(2);
        createTopic(TOPIC, 1, 1, 2);
        var member = new ScriptedMember(this, protocolOf(settings), "a");
        assertError(member.beat().errorCode(), ErrorCode.NONE);

        write(1, 100);
        log().roll();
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

    private static Protocol protocolOf(String settings) {
        return settings.contains("share")
                ? Protocol.SHARE
                : settings.contains("streams") ? Protocol.STREAMS : Protocol.CONSUMER;
    }
}
