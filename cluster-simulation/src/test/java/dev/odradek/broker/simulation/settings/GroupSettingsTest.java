package dev.odradek.broker.simulation.settings;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.settings.ScriptedMember.Protocol;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupRequest.JoinGroupRequestProtocol;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.example.StandbyAssignor;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Shows what the settings of group membership do. A group's override that was stored before the
/// broker's bounds changed is clamped to them.
class GroupSettingsTest extends SettingsFixture {
    /// Combines each protocol, for which `*` stands, with each pair of settings and expected value.
    private static Stream<Object[]> forEachProtocol(Map<String, Integer> cases) {
        return Stream.of(Protocol.values())
                .flatMap(protocol ->
                        new TreeMap<>(cases)
                                .entrySet().stream()
                                        .map(each ->
                                                new Object[] {
                                                    protocol,
                                                    each.getKey()
                                                            .replace(
                                                                    "*",
                                                                    protocol.name()
                                                                            .toLowerCase(
                                                                                    Locale.ROOT)),
                                                    each.getValue()
                                                }));
    }

    static Stream<Object[]> heartbeatIntervals() {
        return forEachProtocol(
                Map.of(
                        "group.*.heartbeat.interval.ms=7000", 7_000,
                        "group.*.min.heartbeat.interval.ms=2000 group:*.heartbeat.interval.ms=1",
                                2_000,
                        "group.*.max.heartbeat.interval.ms=20000 group:*.heartbeat.interval.ms=30000",
                                20_000));
    }

    static Stream<Object[]> sessionTimeouts() {
        return forEachProtocol(
                Map.of(
                        "group.*.session.timeout.ms=50000", 50_000,
                        "group.*.min.session.timeout.ms=20000 group:*.session.timeout.ms=1", 20_000,
                        "group.*.max.session.timeout.ms=50000 group:*.session.timeout.ms=90000",
                                50_000));
    }

    static Stream<Object[]> assignmentIntervals() {
        return forEachProtocol(
                Map.of(
                        "group.*.assignment.interval.ms=4000", 4_000,
                        "group.*.min.assignment.interval.ms=1000 group:*.assignment.interval.ms=0",
                                1_000,
                        "group.*.max.assignment.interval.ms=4000 group:*.assignment.interval.ms=9000",
                                4_000));
    }

    private void startCoordinator(String settings) {
        start(settings);
        createTopic("changelog", 1, 1);
        coordinator(CoordinatorType.GROUP);
    }

    private ScriptedMember member(Protocol protocol, String id) {
        return new ScriptedMember(this, protocol, id);
    }

    @ParameterizedTest
    @MethodSource("heartbeatIntervals")
    void assignsHeartbeatInterval(Protocol protocol, String settings, int expectedMs) {
        startCoordinator(settings);
        assertThat(member(protocol, "a").beat().intervalMs()).isEqualTo(expectedMs);
    }

    @ParameterizedTest
    @MethodSource("sessionTimeouts")
    void removesSilentMember(Protocol protocol, String settings, int timeoutMs) {
        startCoordinator(settings);
        ScriptedMember member = member(protocol, "a");
        member.beat();
        run(timeoutMs - 500);
        assertError(member.beat().errorCode(), ErrorCode.NONE);
        run(timeoutMs + 500);
        assertError(member.beat().errorCode(), ErrorCode.UNKNOWN_MEMBER_ID);
    }

    @ParameterizedTest
    @MethodSource("assignmentIntervals")
    void spacesAssignments(Protocol protocol, String settings, int intervalMs) {
        startCoordinator(settings);
        ScriptedMember first = member(protocol, "a");
        first.beat();
        run(10_000);
        msUntilNextAssignment(first, member(protocol, "b"));
        assertAbout(msUntilNextAssignment(first, member(protocol, "c")), intervalMs);
    }

    private long msUntilNextAssignment(ScriptedMember member, ScriptedMember joining) {
        int epoch = member.beat().epoch();
        joining.beat();
        return msUntil(() -> member.beat().epoch() > epoch);
    }

    @ParameterizedTest
    @CsvSource({
        "CONSUMER, group.consumer.max.size=1",
        "SHARE, group.share.max.size=1",
        "STREAMS, group.streams.max.size=1"
    })
    void limitsMembers(Protocol protocol, String settings) {
        startCoordinator(settings);
        assertError(member(protocol, "a").beat().errorCode(), ErrorCode.NONE);
        assertError(member(protocol, "b").beat().errorCode(), ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    @Test
    void rejectsDisabledProtocol() {
        startCoordinator("group.coordinator.rebalance.protocols=classic,streams");
        assertError(
                member(Protocol.CONSUMER, "a").beat().errorCode(), ErrorCode.UNSUPPORTED_VERSION);
        assertError(member(Protocol.STREAMS, "a").beat().errorCode(), ErrorCode.NONE);
    }

    @Test
    void offersOnlyListedAssignors() {
        startCoordinator("group.consumer.assignors=range");
        assertError(joinWithAssignor("uniform"), ErrorCode.UNSUPPORTED_ASSIGNOR);
        assertError(joinWithAssignor("range"), ErrorCode.NONE);
    }

    private short joinWithAssignor(String name) {
        return member(Protocol.CONSUMER, name)
                .consumerBeat(request ->
                        request.subscribedTopicNames(List.of(TOPIC)).serverAssignor(name))
                .errorCode();
    }

    /// Nothing else makes the coordinator notice that a topic has become visible to the member.
    @Test
    void resolvesRegexAgainAtInterval() {
        startCoordinator(
                "group.consumer.regex.refresh.interval.ms=20000 allow.everyone.if.no.acl.found=true"
                        + " authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        allowOnTopic("User:other");
        ScriptedMember member = member(Protocol.CONSUMER, "a");
        BooleanSupplier isAssigned =
                () -> {
                    var assignment =
                            member.consumerBeat(request -> request.subscribedTopicRegex(TOPIC))
                                    .assignment();
                    return assignment != null && !assignment.topicPartitions().isEmpty();
                };
        assertThat(isAssigned.getAsBoolean()).isFalse();
        allowOnTopic("User:ANONYMOUS");
        assertAbout(msUntil(isAssigned), 20_000);
    }

    private void allowOnTopic(String principal) {
        var acl =
                new AclCreation()
                        .resourceType((byte) 2)
                        .resourceName(TOPIC)
                        .resourcePatternType((byte) 3)
                        .principal(principal)
                        .host("*")
                        .operation((byte) 2)
                        .permissionType((byte) 3);
        call(1, Apis.CREATE_ACLS, new CreateAclsRequest().creations(List.of(acl)));
        run(100);
    }

    @ParameterizedTest
    @CsvSource({"upgrade, NONE", "disabled, GROUP_ID_NOT_FOUND"})
    void convertsClassicGroupByPolicy(String policy, ErrorCode expected) {
        startCoordinator("group.consumer.migration.policy=" + policy);
        joinClassic(30_000);
        assertError(member(Protocol.CONSUMER, "a").beat().errorCode(), expected);
    }

    @Test
    void boundsClassicSessionTimeout() {
        startCoordinator("group.min.session.timeout.ms=10000 group.max.session.timeout.ms=20000");
        assertError(joinClassic(9_999), ErrorCode.INVALID_SESSION_TIMEOUT);
        assertError(joinClassic(20_001), ErrorCode.INVALID_SESSION_TIMEOUT);
        assertError(joinClassic(20_000), ErrorCode.NONE);
    }

    @Test
    void delaysFirstClassicRebalance() {
        startCoordinator("group.initial.rebalance.delay.ms=8000");
        assertAbout(msOf(() -> joinClassic(30_000)), 8_000);
    }

    @Test
    void limitsClassicMembers() {
        startCoordinator("group.max.size=1");
        assertError(joinClassic(30_000), ErrorCode.NONE);
        assertError(joinClassic(30_000), ErrorCode.GROUP_MAX_SIZE_REACHED);
    }

    private short joinClassic(int sessionTimeoutMs) {
        // Version 0 of a subscription to the topic, without user data.
        byte[] subscription = HexFormat.of().parseHex("0000" + "00000001" + "000174" + "ffffffff");
        return call(
                        1,
                        Apis.JOIN_GROUP,
                        3,
                        new JoinGroupRequest()
                                .groupId(GROUP)
                                .sessionTimeoutMs(sessionTimeoutMs)
                                .rebalanceTimeoutMs(60_000)
                                .protocolType("consumer")
                                .protocols(
                                        List.of(
                                                new JoinGroupRequestProtocol()
                                                        .name("range")
                                                        .metadata(subscription))))
                .errorCode();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "group.streams.initial.rebalance.delay.ms=8000",
                "group:streams.initial.rebalance.delay.ms=8000"
            })
    void delaysFirstStreamsAssignment(String settings) {
        startCoordinator(settings);
        ScriptedMember member = member(Protocol.STREAMS, "a");
        assertAbout(msUntil(() -> hasAny(member.streamsBeat().activeTasks())), 8_000);
    }

    @ParameterizedTest
    @CsvSource({
        "group.streams.num.standby.replicas=1, 1",
        "group.streams.max.standby.replicas=3 group:streams.num.standby.replicas=9, 3"
    })
    void assignsStandbyTasks(String settings, int expected) {
        startCoordinator(settings);
        List<ScriptedMember> members =
                Stream.of("a", "b", "c", "d", "e").map(id -> member(Protocol.STREAMS, id)).toList();
        members.forEach(ScriptedMember::beat);
        run(5_000);
        assertThat(members)
                .filteredOn(member -> hasAny(member.streamsBeat().standbyTasks()))
                .hasSize(expected);
    }

    @ParameterizedTest
    @CsvSource({"'', false", "group:streams.assignor.name=standby, true"})
    void usesTaskAssignorThatGroupNames(String settings, boolean isStandby) {
        startCoordinator(
                "group.streams.assignors=sticky,"
                        + StandbyAssignor.class.getName()
                        + " "
                        + settings);
        ScriptedMember member = member(Protocol.STREAMS, "a");
        member.beat();
        run(5_000);

        var response = member.streamsBeat();

        assertThat(hasAny(response.standbyTasks())).isEqualTo(isStandby);
        assertThat(hasAny(response.activeTasks())).isEqualTo(!isStandby);
    }

    private static boolean hasAny(@Nullable List<?> tasks) {
        return tasks != null && !tasks.isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "group.streams.task.offset.interval.ms=20000 group.streams.acceptable.recovery.lag=7 group.streams.rack.aware.assignment.tags=zone",
        "group:streams.task.offset.interval.ms=1 group.streams.min.task.offset.interval.ms=20000 group:streams.acceptable.recovery.lag=7 group:streams.rack.aware.assignment.tags=zone"
    })
    void instructsStreamsMembers(String settings) {
        startCoordinator(settings);
        var response = member(Protocol.STREAMS, "a").streamsBeat();
        assertThat(response.taskOffsetIntervalMs()).isEqualTo(20_000);
        assertThat(response.acceptableRecoveryLag()).isEqualTo(7);
        assertThat(response.status()).anyMatch(status -> status.statusDetail().contains("zone"));
    }
}
