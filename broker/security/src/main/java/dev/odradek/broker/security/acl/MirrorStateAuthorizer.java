package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.MirrorNote;
import java.util.ArrayList;
import java.util.List;

/// Reserves the groups that hold [MirrorNote]s for clients that may run a mirror. A note can make a
/// stop abort a transaction, so every operation on such a group, except describing it, also needs
/// ALTER on the cluster.
///
/// This wraps the node's authorizer instead of adding [Rules], so that it holds for every API that
/// names a group, for the console, and for the authorized operations in responses.
record MirrorStateAuthorizer(Authorizer delegate) implements Authorizer {
    @Override
    public boolean allows(Client client, Action action) {
        return delegate.allows(client, action) && respectsNotes(client, action);
    }

    @Override
    public List<Boolean> allows(Client client, List<Action> actions) {
        var results = new ArrayList<>(delegate.allows(client, actions));
        for (int i = 0; i < actions.size(); i++) {
            results.set(i, results.get(i) && respectsNotes(client, actions.get(i)));
        }
        return results;
    }

    private boolean respectsNotes(Client client, Action action) {
        return !mayChangeNotes(action)
                || delegate.allows(
                        client,
                        new Action(
                                AclOperation.ALTER,
                                ResourceType.CLUSTER,
                                ResourceType.CLUSTER_NAME,
                                action.purpose()));
    }

    private static boolean mayChangeNotes(Action action) {
        return action.resource() == ResourceType.GROUP
                && MirrorNote.isNoteGroup(action.name())
                && action.operation() != AclOperation.DESCRIBE
                && action.operation() != AclOperation.DESCRIBE_CONFIGS;
    }

    @Override
    public boolean allowsAny(Client client, AclOperation operation, ResourceType resource) {
        return delegate.allowsAny(client, operation, resource);
    }

    @Override
    public long changeCount() {
        return delegate.changeCount();
    }

    @Override
    public boolean mayBlock() {
        return delegate.mayBlock();
    }
}
