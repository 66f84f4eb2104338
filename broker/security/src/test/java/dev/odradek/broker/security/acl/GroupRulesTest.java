package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.config.ForeignRegistry;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.JoinGroupRequest;
import dev.odradek.wire.message.JoinGroupResponse;
import java.net.InetAddress;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRulesTest {
    /// Allows all groups, and Write on one topic.
    private record Writer(String topic) implements Authorizer {
        @Override
        public boolean allows(Client client, Action action) {
            return action.resource() == ResourceType.GROUP
                    || (action.operation() == AclOperation.WRITE && action.name().equals(topic));
        }

        @Override
        public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
            return true;
        }

        @Override
        public long changeCount() {
            return 0;
        }
    }

    @ParameterizedTest
    @CsvSource({
        "true, registry, sr, orders, GROUP_AUTHORIZATION_FAILED",
        "true, registry, sr, schemas, NONE",
        "true, registry, consumer, orders, NONE",
        "true, other, sr, orders, NONE",
        "false, registry, sr, orders, NONE"
    })
    void joiningAsAnotherRegistryNeedsWriteOnItsTopic(
            boolean hasRegistry,
            String group,
            String protocolType,
            String writable,
            ErrorCode error) {
        var checked =
                new CheckedRequest<>(
                        Apis.JOIN_GROUP,
                        Apis.JOIN_GROUP.highestVersion(),
                        new JoinGroupRequest().groupId(group).protocolType(protocolType),
                        new Writer(writable),
                        new Client(
                                Principal.ANONYMOUS,
                                InetAddress.getLoopbackAddress(),
                                Apis.JOIN_GROUP.key(),
                                null),
                        new CheckedRequest.Cluster(
                                ClusterImage.EMPTY,
                                false,
                                hasRegistry
                                        ? new ForeignRegistry("registry", "schemas")
                                        : ForeignRegistry.NONE));

        checked.check(Rules.of(ListenerRole.BROKER, Apis.JOIN_GROUP));

        JoinGroupResponse response = checked.errorResponse();
        assertThat(response == null ? ErrorCode.NONE : ErrorCode.of(response.errorCode()))
                .isEqualTo(error);
    }
}
