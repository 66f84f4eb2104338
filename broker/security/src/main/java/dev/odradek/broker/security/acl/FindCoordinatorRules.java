package dev.odradek.broker.security.acl;

import static dev.odradek.broker.security.acl.Rule.before;
import static dev.odradek.broker.security.acl.Rule.eachWithin;
import static dev.odradek.broker.security.acl.Rule.request;
import static dev.odradek.broker.security.acl.Rule.since;
import static dev.odradek.broker.security.acl.Rule.when;
import static dev.odradek.metadata.AclOperation.CLUSTER_ACTION;
import static dev.odradek.metadata.AclOperation.DESCRIBE;
import static dev.odradek.metadata.ResourceType.CLUSTER;
import static dev.odradek.metadata.ResourceType.CLUSTER_NAME;
import static dev.odradek.metadata.ResourceType.GROUP;
import static dev.odradek.metadata.ResourceType.TRANSACTIONAL_ID;

import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.FindCoordinatorRequest;
import dev.odradek.wire.message.FindCoordinatorResponse;
import org.jspecify.annotations.Nullable;

/// Rules for FindCoordinator. The required permission depends on the key type: group, transaction
/// or share.
final class FindCoordinatorRules {
    private static final int COORDINATOR_KEYS_SINCE = 4;
    private static final int SHARE_COORDINATORS_SINCE = 6;
    private static final byte GROUP_COORDINATOR = 0;
    private static final byte TRANSACTION_COORDINATOR = 1;
    private static final byte SHARE_COORDINATOR = 2;

    private FindCoordinatorRules() {}

    static void addTo(RuleTable table) {
        table.broker(
                Apis.FIND_COORDINATOR,
                before(
                        COORDINATOR_KEYS_SINCE,
                        when(
                                "key type GROUP",
                                request(DESCRIBE, GROUP, q -> key(q, GROUP_COORDINATOR)))),
                before(
                        COORDINATOR_KEYS_SINCE,
                        when(
                                "key type TRANSACTION",
                                request(
                                        DESCRIBE,
                                        TRANSACTIONAL_ID,
                                        q -> key(q, TRANSACTION_COORDINATOR)))),
                when(
                        "key type GROUP",
                        eachWithin(
                                DESCRIBE,
                                GROUP,
                                FindCoordinatorRequest::coordinatorKeys,
                                (checked, key) ->
                                        checked.message().keyType() == GROUP_COORDINATOR
                                                ? key
                                                : null,
                                FindCoordinatorResponse::coordinators)),
                when(
                        "key type TRANSACTION",
                        eachWithin(
                                DESCRIBE,
                                TRANSACTIONAL_ID,
                                FindCoordinatorRequest::coordinatorKeys,
                                (checked, key) ->
                                        checked.message().keyType() == TRANSACTION_COORDINATOR
                                                ? key
                                                : null,
                                FindCoordinatorResponse::coordinators)),
                since(
                        SHARE_COORDINATORS_SINCE,
                        when(
                                "key type SHARE, used only by brokers",
                                request(
                                        CLUSTER_ACTION,
                                        CLUSTER,
                                        q ->
                                                q.keyType() == SHARE_COORDINATOR
                                                        ? CLUSTER_NAME
                                                        : null))));
    }

    private static @Nullable String key(FindCoordinatorRequest request, byte type) {
        return request.keyType() == type ? request.key() : null;
    }
}
