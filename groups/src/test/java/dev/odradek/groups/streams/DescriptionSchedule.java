package dev.odradek.groups.streams;

import static dev.odradek.groups.streams.StreamsRequests.counting;
import static dev.odradek.groups.streams.StreamsRequests.describeRequest;
import static dev.odradek.groups.streams.StreamsRequests.descriptionUpdate;
import static dev.odradek.groups.streams.StreamsRequests.heartbeat;
import static dev.odradek.groups.streams.StreamsRequests.joinRequest;

import dev.odradek.groups.GroupScenario;
import dev.odradek.groups.GroupScenario.CapturedResponse;
import dev.odradek.groups.shard.CoordinatorRecord;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.coordinator.StreamsGroupMetadataKey;
import dev.odradek.wire.coordinator.StreamsGroupMetadataValue;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/// Updates, reads and deletes the topology description of a group in random order, while plug-in
/// calls fail or overtake each other and the log is slow, fails, or moves to another node.
final class DescriptionSchedule {
    /// The invariants that must hold under any schedule.
    enum DescriptionInvariant implements NamedInvariant {
        /// While the plug-in has a description, the log says that it may have one.
        NO_ORPHAN,
        /// While the log says that the description is stored, the plug-in has it.
        STORED_IS_PRESENT,
        /// Every request completes exactly once.
        ANSWERED_ONCE,
        /// After the last fault, the abandoned group and its description are deleted.
        CLEANED_UP
    }

    private static final int EXPIRY_CHECK_MS = 600_000;

    private final Random random;
    private final ScenarioDescriptions plugin = new ScenarioDescriptions();
    private final List<CapturedResponse<?>> responses = new ArrayList<>();
    private GroupScenario scenario = new GroupScenario(plugin);

    DescriptionSchedule(long seed) {
        random = new Random(seed);
    }

    /// Returns the stored description epoch according to the latest group record.
    static int storedEpoch(List<CoordinatorRecord> log) {
        for (CoordinatorRecord record : log.reversed()) {
            if (record.key() instanceof StreamsGroupMetadataKey) {
                return record.value() instanceof StreamsGroupMetadataValue value
                        ? value.storedDescriptionTopologyEpoch()
                        : DescriptionEpochs.NONE;
            }
        }
        return DescriptionEpochs.NONE;
    }

    void run() {
        for (int i = 0; i < 300; i++) {
            step();
            int stored = storedEpoch(scenario.log());
            require(
                    DescriptionInvariant.NO_ORPHAN,
                    !plugin.isStored() || stored != DescriptionEpochs.NONE);
            require(DescriptionInvariant.STORED_IS_PRESENT, plugin.isStored() || stored < 0);
        }
        scenario.failAppends(null);
        scenario.setAutoCommit(true);
        for (int i = 0; i < 4; i++) {
            endAllCalls();
            scenario.advance(EXPIRY_CHECK_MS);
        }
        require(
                DescriptionInvariant.CLEANED_UP,
                !plugin.isStored() && scenario.list(List.of(), List.of("streams")).isEmpty());
        require(
                DescriptionInvariant.ANSWERED_ONCE,
                responses.stream().allMatch(response -> response.count() == 1));
    }

    private void step() {
        switch (random.nextInt(24)) {
            case 0 ->
                    scenario.advance(
                            random.nextInt(random.nextBoolean() ? 10_000 : EXPIRY_CHECK_MS));
            case 1 -> scenario.setAutoCommit(random.nextInt(3) != 0);
            case 2 ->
                    scenario.failAppends(
                            random.nextInt(4) == 0 ? ErrorCode.NOT_ENOUGH_REPLICAS : null);
            case 3 -> failover();
            case 4, 5, 6 -> send(Apis.STREAMS_GROUP_HEARTBEAT, 1, joinRequest("a", counting()));
            case 7, 8, 9 -> send(Apis.STREAMS_GROUP_HEARTBEAT, 1, heartbeat("a", -1));
            case 10, 11, 12, 13 ->
                    send(Apis.STREAMS_GROUP_TOPOLOGY_DESCRIPTION_UPDATE, 0, descriptionUpdate("a"));
            case 14, 15 ->
                    send(
                            Apis.DELETE_GROUPS,
                            3,
                            new DeleteGroupsRequest().groupsNames(List.of("g")));
            case 16 -> send(Apis.STREAMS_GROUP_DESCRIBE, 1, describeRequest());
            case 17 -> responses.add(scenario.join(""));
            default -> endRandomCall();
        }
    }

    private <Q extends Message, R extends Message> void send(
            Api<Q, R> api, int version, Q request) {
        responses.add(scenario.send(api, version, request));
    }

    private void endRandomCall() {
        if (plugin.pending() > 0) {
            var failure =
                    random.nextBoolean()
                            ? ScenarioDescriptions.TRANSIENT
                            : ScenarioDescriptions.PERMANENT;
            plugin.end(
                    random.nextInt(plugin.pending()),
                    random.nextInt(3) == 0 ? failure : null,
                    random.nextBoolean());
        }
    }

    private void endAllCalls() {
        while (plugin.pending() > 0) {
            plugin.succeed();
        }
    }

    /// The calls in flight take effect, but the old coordinator can no longer record that.
    private void failover() {
        scenario.failAppends(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        endAllCalls();
        scenario.shard().unload(scenario.nowMs());
        scenario = scenario.failover();
    }

    private void require(DescriptionInvariant invariant, boolean holds) {
        ViolationException.check(
                holds,
                invariant,
                "the log has epoch %d; the plug-in has a description: %b",
                storedEpoch(scenario.log()),
                plugin.isStored());
    }
}
