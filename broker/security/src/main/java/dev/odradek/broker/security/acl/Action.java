package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.Comparator;

/// An operation on one resource, to be authorized.
///
/// @param referenceCount the number of times that the request references the resource
public record Action(
        AclOperation operation,
        ResourceType resource,
        String name,
        Purpose purpose,
        int referenceCount)
        implements Comparable<Action> {
    private static final Comparator<Action> ORDER =
            Comparator.comparing(Action::name)
                    .thenComparing(Action::resource)
                    .thenComparing(Action::operation)
                    .thenComparing(Action::purpose)
                    .thenComparingInt(Action::referenceCount);

    /// The reason for the check, which determines the log level of the result. Source: Kafka's
    /// Action.logIfAllowed and logIfDenied.
    public enum Purpose {
        /// The client explicitly requested this resource.
        ACCESS,
        /// The check filters what the client sees, or another permission would also suffice.
        FILTER,
        /// The check only reports the client's authorized operations.
        DESCRIPTION
    }

    Action(AclOperation operation, ResourceType resource, String name, Purpose purpose) {
        this(operation, resource, name, purpose, 1);
    }

    /// Orders the keys of a hash table's bucket, which stays fast if a client chooses colliding
    /// names.
    @Override
    public int compareTo(Action other) {
        return ORDER.compare(this, other);
    }
}
