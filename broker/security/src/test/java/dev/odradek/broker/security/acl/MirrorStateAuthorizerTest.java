package dev.odradek.broker.security.acl;

import static dev.odradek.metadata.AclOperation.ALTER;
import static dev.odradek.metadata.AclOperation.ALTER_CONFIGS;
import static dev.odradek.metadata.AclOperation.DELETE;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.AclOperation.DESCRIBE_CONFIGS;
import static dev.odradek.metadata.AclOperation.READ;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.GROUP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.RequestContext;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.metadata.ResourceType;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.Api;
import dev.odradek.wire.MirrorNote;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.AlterShareGroupOffsetsRequest;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ConsumerGroupHeartbeatRequest;
import dev.odradek.wire.message.DeleteGroupsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest;
import dev.odradek.wire.message.IncrementalAlterConfigsRequest.AlterConfigsResource;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.OffsetCommitRequest;
import dev.odradek.wire.message.OffsetDeleteRequest;
import dev.odradek.wire.message.ShareGroupHeartbeatRequest;
import dev.odradek.wire.message.StreamsGroupHeartbeatRequest;
import dev.odradek.wire.message.TxnOffsetCommitRequest;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class MirrorStateAuthorizerTest {
    private static final String WAIVERS = MirrorNote.WAIVER.groupId();

    private final Authorization tenant =
            allowing(action -> action.resource() != CLUSTER || action.operation() != ALTER);
    private final RequestContext context =
            new RequestContext(
                    (short) 1,
                    1,
                    "client",
                    0,
                    new TestConnection(
                                    new SimTasks(new SimClock(), new Random(1)),
                                    ListenerRole.BROKER)
                            .state());

    private record Allowing(Predicate<Action> actions) implements Authorizer {
        @Override
        public boolean allows(Client client, Action action) {
            return actions.test(action);
        }

        @Override
        public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
            return false;
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }

    @ParameterizedTest
    @EnumSource
    void changingANoteGroupNeedsAlterOnTheCluster(MirrorNote kind) {
        assertThat(changes(tenant, kind.groupId())).containsOnly(false);
        assertThat(changes(allowing(_ -> true), kind.groupId())).containsOnly(true);
    }

    @Test
    void otherGroupsNeedOnlyTheirOwnPermissions() {
        assertThat(changes(tenant, "__odradek_mirror")).containsOnly(true);
    }

    @Test
    void alterOnTheClusterDoesNotReplaceThePermissionOnTheGroup() {
        assertThat(changes(allowing(action -> action.resource() != GROUP), WAIVERS))
                .containsOnly(false);
    }

    @Test
    void theConsoleLetsATenantOnlyDescribeANoteGroup() {
        assertThat(Stream.of(READ, DELETE, ALTER_CONFIGS, DESCRIBE, DESCRIBE_CONFIGS))
                .filteredOn(operation -> tenant.allows(context, operation, GROUP, WAIVERS))
                .containsExactly(DESCRIBE, DESCRIBE_CONFIGS);
    }

    private static Authorization allowing(Predicate<Action> actions) {
        return Authorization.custom(
                _ -> new Allowing(actions),
                Map.of(),
                () -> ClusterImage.EMPTY,
                () -> false,
                ForeignRegistry.NONE);
    }

    /// Returns, for each way to change or occupy a group, whether it reaches its handler.
    private List<Boolean> changes(Authorization user, String id) {
        var deletion = new DeleteGroupsRequest();
        deletion.groupsNames().add(id);
        user.check(ListenerRole.BROKER, Apis.DELETE_GROUPS, context, deletion);
        var configs = new IncrementalAlterConfigsRequest();
        configs.resources()
                .add(
                        new AlterConfigsResource()
                                .resourceType(ConfigResource.Type.GROUP.code())
                                .resourceName(id));
        user.check(ListenerRole.CONTROLLER, Apis.INCREMENTAL_ALTER_CONFIGS, context, configs);
        return List.of(
                !deletion.groupsNames().isEmpty(),
                !configs.resources().isEmpty(),
                passes(user, Apis.OFFSET_COMMIT, new OffsetCommitRequest().groupId(id)),
                passes(user, Apis.TXN_OFFSET_COMMIT, new TxnOffsetCommitRequest().groupId(id)),
                passes(user, Apis.OFFSET_DELETE, new OffsetDeleteRequest().groupId(id)),
                passes(user, Apis.JOIN_GROUP, new JoinGroupRequest().groupId(id)),
                passes(
                        user,
                        Apis.CONSUMER_GROUP_HEARTBEAT,
                        new ConsumerGroupHeartbeatRequest().groupId(id)),
                passes(
                        user,
                        Apis.SHARE_GROUP_HEARTBEAT,
                        new ShareGroupHeartbeatRequest().groupId(id)),
                passes(
                        user,
                        Apis.STREAMS_GROUP_HEARTBEAT,
                        new StreamsGroupHeartbeatRequest().groupId(id)),
                passes(
                        user,
                        Apis.ALTER_SHARE_GROUP_OFFSETS,
                        new AlterShareGroupOffsetsRequest().groupId(id)));
    }

    private <Q extends Message> boolean passes(Authorization user, Api<Q, ?> api, Q request) {
        return user.check(ListenerRole.BROKER, api, context, request).errorResponse() == null;
    }
}
