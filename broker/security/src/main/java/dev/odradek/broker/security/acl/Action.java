package dev.odradek.broker.security.acl;

import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;

/// What somebody wants to do to one resource.
///
/// @param mentions how often the request names the resource
public record Action(
        AclOperation operation, ResourceType resource, String name, Purpose purpose, int mentions) {
    /// Why the question is asked; it decides how loudly the answer is logged. Source: Kafka's
    /// Action.logIfAllowed and logIfDenied.
    public enum Purpose {
        /// The client asked for this resource.
        ACCESS,
        /// Picks what the client gets to see; or another permission would do as well.
        FILTER,
        /// Only tells what the client could do.
        DESCRIPTION
    }

    Action(AclOperation operation, ResourceType resource, String name, Purpose purpose) {
        this(operation, resource, name, purpose, 1);
    }
}
