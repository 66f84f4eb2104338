package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.InternalTopics;

/// The permissions that brokers have without an ACL of their own, so that tiered storage works in a
/// cluster whose brokers have only CLUSTER_ACTION.
final class BrokerPermissions {
    /// Allows everything, for the requests that a broker passes to its own handlers.
    static final Authorizer INTERNAL =
            new Authorizer() {
                @Override
                public boolean allows(Client client, Action action) {
                    return true;
                }

                @Override
                public boolean allowsAny(
                        Client client, AclOperation operation, ResourceType resource) {
                    return true;
                }

                @Override
                public long changeCount() {
                    return 0;
                }
            };

    private BrokerPermissions() {}

    /// Whether CLUSTER_ACTION on the cluster suffices for an action of a request.
    static boolean isImpliedByClusterAction(ApiKey api, Action action) {
        if (action.resource() != ResourceType.TOPIC
                || !action.name().equals(InternalTopics.REMOTE_LOG_METADATA)) {
            return false;
        }
        return switch (api) {
            case PRODUCE, FETCH, LIST_OFFSETS, CREATE_TOPICS -> true;
            default -> false;
        };
    }
}
