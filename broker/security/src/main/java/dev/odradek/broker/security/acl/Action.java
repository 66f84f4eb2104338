package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;

/// An operation on one resource, to be authorized.
///
/// @param referenceCount the number of times that the request references the resource
public record Action(
        AclOperation operation,
        ResourceType resource,
        String name,
        Purpose purpose,
        int referenceCount) {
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
}
