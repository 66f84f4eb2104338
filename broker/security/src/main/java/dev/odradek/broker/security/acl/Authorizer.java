package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.ArrayList;
import java.util.List;

/// Decides who may do what. Asked by many threads at once, event loops among them unless it says
/// that it [#mayBlock()].
public interface Authorizer {
    /// @throws NoAnswerException when it cannot tell
    boolean allows(Client client, Action action);

    /// The answers to many questions, in their order.
    ///
    /// @throws NoAnswerException when it cannot tell
    default List<Boolean> allows(Client client, List<Action> actions) {
        List<Boolean> answers = new ArrayList<>(actions.size());
        actions.forEach(action -> answers.add(allows(client, action)));
        return answers;
    }

    /// Whether there can be a resource of that type to which the client may do this.
    ///
    /// @throws NoAnswerException when it cannot tell
    boolean allowsSome(Client client, AclOperation operation, ResourceType resource);

    /// Rises whenever an answer may have changed.
    long changes();

    /// Whether an answer may take its time, so that no event loop must wait for it, and that one
    /// question about many resources is better than many questions.
    default boolean mayBlock() {
        return false;
    }

    /// Nobody knows whether the client may: its request fails.
    class NoAnswerException extends RuntimeException {
        private static final long serialVersionUID = 1;

        /// @param message for people; the cause is in the log already
        public NoAnswerException(String message) {
            super(message, null, false, false);
        }
    }

    /// The rules have not been read yet: the client is to ask again.
    final class NotReadyException extends NoAnswerException {
        private static final long serialVersionUID = 1;

        NotReadyException() {
            super("the access control list is not read yet");
        }
    }
}
