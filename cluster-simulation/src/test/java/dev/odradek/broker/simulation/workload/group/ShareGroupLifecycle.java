package dev.odradek.broker.simulation.workload.group;

import dev.odradek.broker.coordinator.CoordinatorType;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.client.CoordinatorClient;
import dev.odradek.broker.simulation.client.CoordinatorClient.CoordinatorCall;
import dev.odradek.broker.simulation.node.ClusterNode;
import dev.odradek.groups.sharestate.ShareStateApi.Part;
import dev.odradek.groups.sharestate.ShareStateApis;
import dev.odradek.groups.sharestate.ShareStates;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.DeleteGroupsResponse;
import dev.odradek.wire.message.DeleteShareGroupStateRequest;
import dev.odradek.wire.message.InitializeShareGroupStateRequest;
import dev.odradek.wire.message.ReadShareGroupStateSummaryRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatResponse;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;

/// A share group that is repeatedly created and deleted under the same name. Occasionally a request
/// for the deleted group reaches the share coordinator late, as happens after a timeout. Each new
/// group must be assigned partition 0 and have state for it.
public final class ShareGroupLifecycle {
    public static final NamedInvariant RECREATED_GROUPS_SERVED =
            NamedInvariant.of("RecreatedGroupsServed");

    private static final CoordinatorClient.Key GROUP =
            new CoordinatorClient.Key(CoordinatorType.GROUP, "recreated");
    private static final int JOINING = 0;
    private static final int LEAVING = -1;
    private static final long PAUSE_MS_MAX = 1_000;

    private final ClusterClient client;
    private final CoordinatorClient coordinators;
    private final List<ClusterNode> nodes;
    private final String topic;
    private final SplittableRandom random;
    private int generation;
    private boolean isEnding;
    private boolean isDone;

    ShareGroupLifecycle(
            ClusterClient client, List<ClusterNode> nodes, String topic, SplittableRandom random) {
        this.client = client;
        this.coordinators = new CoordinatorClient(client);
        this.nodes = nodes;
        this.topic = topic;
        this.random = random;
    }

    void begin() {
        later(() -> new Generation().join());
    }

    /// Stops after the next group has been served.
    void end() {
        isEnding = true;
    }

    void abandon() {
        client.machine().kill();
        isDone = true;
    }

    boolean isDone() {
        return isDone;
    }

    private void later(Runnable task) {
        client.loop().schedule(random.nextLong(PAUSE_MS_MAX), task);
    }

    /// Sends a request from a random broker. Does nothing if that broker is down.
    private void fromBroker(Consumer<ShareStates> request) {
        boolean _ =
                nodes.get(random.nextInt(nodes.size()))
                        .share((states, _) -> request.accept(states));
    }

    /// One incarnation of the group, from its first member to its deletion.
    private final class Generation {
        private final String memberId = "member" + ++generation;
        private Uuid topicId = Uuid.ZERO;
        private int groupEpoch;
        private boolean hasState;

        private void heartbeat(int memberEpoch, Consumer<ShareGroupHeartbeatResponse> then) {
            var request =
                    new ShareGroupHeartbeatRequest()
                            .groupId(GROUP.id())
                            .memberId(memberId)
                            .memberEpoch(memberEpoch)
                            .subscribedTopicNames(List.of(topic));
            coordinators.send(
                    GROUP,
                    new CoordinatorCall<>(
                            Apis.SHARE_GROUP_HEARTBEAT,
                            () -> request,
                            ShareGroupHeartbeatResponse::errorCode),
                    () -> true,
                    (_, _, response) -> then.accept(response));
        }

        void join() {
            heartbeat(
                    JOINING,
                    response -> {
                        var assignment = response.assignment();
                        var topics = assignment == null ? null : assignment.topicPartitions();
                        if (topics == null
                                || topics.isEmpty()
                                || !topics.getFirst().partitions().contains(0)) {
                            later(this::join);
                            return;
                        }
                        topicId = topics.getFirst().topicId();
                        groupEpoch = response.memberEpoch();
                        if (!isEnding && random.nextInt(3) == 0) {
                            sendLateDeletion();
                        }
                        later(this::awaitState);
                    });
        }

        private void awaitState() {
            if (!hasState) {
                readState();
                heartbeat(JOINING, _ -> later(this::awaitState));
            } else if (isEnding) {
                isDone = true;
            } else {
                delete();
            }
        }

        private void delete() {
            var deletion =
                    new CoordinatorCall<DeleteGroupsRequest, DeleteGroupsResponse>(
                            Apis.DELETE_GROUPS,
                            () -> new DeleteGroupsRequest().groupsNames(List.of(GROUP.id())),
                            response -> response.results().getFirst().errorCode());
            heartbeat(
                    LEAVING,
                    _ ->
                            coordinators.send(
                                    GROUP,
                                    deletion,
                                    () -> true,
                                    (_, error, _) -> onDeleted(error)));
        }

        private void onDeleted(ErrorCode error) {
            if (error != ErrorCode.NONE && error != ErrorCode.GROUP_ID_NOT_FOUND) {
                later(this::delete);
                return;
            }
            if (random.nextBoolean()) {
                sendLateInitialization();
            }
            begin();
        }

        private <P> List<Part<P>> only(P partition) {
            return List.of(new Part<>(topicId, partition));
        }

        private void readState() {
            var request =
                    ShareStateApis.SUMMARIZE.request(
                            GROUP.id(),
                            only(new ReadShareGroupStateSummaryRequest.PartitionData()));
            fromBroker(states ->
                    states.summarize(
                            request,
                            response -> {
                                var summary =
                                        ShareStateApis.SUMMARIZE
                                                .results(response)
                                                .getFirst()
                                                .content();
                                hasState |=
                                        summary.errorCode() == ErrorCode.NONE.code()
                                                && summary.stateEpoch() > 0;
                            }));
        }

        private void sendLateDeletion() {
            var request =
                    ShareStateApis.DELETE.request(
                            GROUP.id(), only(new DeleteShareGroupStateRequest.PartitionData()));
            fromBroker(states -> states.delete(request, _ -> {}));
        }

        private void sendLateInitialization() {
            var partition =
                    new InitializeShareGroupStateRequest.PartitionData()
                            .stateEpoch(groupEpoch)
                            .startOffset(-1);
            var request = ShareStateApis.INITIALIZE.request(GROUP.id(), only(partition));
            fromBroker(states -> states.initialize(request, _ -> {}));
        }
    }

    @Override
    public String toString() {
        return "%s in generation %d, %s"
                .formatted(GROUP.id(), generation, isDone ? "served" : "not served");
    }
}
