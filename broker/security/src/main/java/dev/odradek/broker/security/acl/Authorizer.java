package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.ArrayList;
import java.util.List;

/// Decides whether a client may perform an action. Called concurrently by many threads, including
/// event loops unless [#mayBlock()] returns true.
public interface Authorizer {
    /// @throws AuthorizerFailedException if the authorizer cannot decide
    boolean allows(Client client, Action action);

    /// Returns one result per action, in the same order.
    ///
    /// @throws AuthorizerFailedException if the authorizer cannot decide
    default List<Boolean> allows(Client client, List<Action> actions) {
        List<Boolean> results = new ArrayList<>(actions.size());
        actions.forEach(action -> results.add(allows(client, action)));
        return results;
    }

    /// Whether the client may perform the operation on at least one resource of the type, existing
    /// or not.
    ///
    /// @throws AuthorizerFailedException if the authorizer cannot decide
    boolean allowsAny(Client client, AclOperation operation, ResourceType resource);

    /// A counter that increases whenever an authorization decision may have changed.
    long changeCount();

    /// Whether calls may block. If so, event loops must not call this authorizer, and callers
    /// should batch many actions into one call.
    default boolean mayBlock() {
        return false;
    }

    /// Thrown if the authorizer cannot decide. The client's request fails.
    class AuthorizerFailedException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// @param message a description for operators; the cause has already been logged
        public AuthorizerFailedException(String message) {
            super(message, null, false, false);
        }
    }

    /// Thrown if the ACLs have not been loaded yet. The client should retry.
    final class NotReadyException extends AuthorizerFailedException {
        private static final long serialVersionUID = 1;

        NotReadyException() {
            super("the ACLs have not been loaded yet");
        }
    }
}
