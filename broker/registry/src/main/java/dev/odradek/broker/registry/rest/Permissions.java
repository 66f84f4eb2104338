package dev.odradek.broker.registry.rest;

import dev.odradek.broker.format.LocalRegistry;
import dev.odradek.broker.registry.rules.Lookups;
import dev.odradek.broker.registry.rules.RegistrationPermissions;
import dev.odradek.broker.registry.state.RegistryException.Code;
import dev.odradek.broker.registry.state.Subject;
import dev.odradek.broker.registry.state.Version;
import dev.odradek.broker.registry.state.VersionKey;
import dev.odradek.broker.registry.state.Versions;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ResourceType;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;

/// The permissions of one client. A subject has the ACLs of its [topic][Subject#topic].
@FunctionalInterface
public interface Permissions extends LocalRegistry.Client {
    Permissions ALL = (_, _, _) -> true;

    /// Returns the permissions for one request. It logs only its first denial, because a query that
    /// is denied on the current state is repeated on a synced one.
    static Permissions forRequest(LocalRegistry.Client client) {
        var hasLogged = new AtomicBoolean();
        return new Permissions() {
            @Override
            public boolean allows(AclOperation operation, ResourceType resource, String name) {
                return client.allows(operation, resource, name);
            }

            @Override
            public void logDenial(AclOperation operation, ResourceType resource, String name) {
                if (!hasLogged.getAndSet(true)) {
                    client.logDenial(operation, resource, name);
                }
            }
        };
    }

    default boolean allows(AclOperation operation, Subject subject) {
        return allows(operation, ResourceType.TOPIC, subject.topic());
    }

    default boolean allowsOnCluster(AclOperation operation) {
        return allows(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME);
    }

    default boolean mayRead(Subject subject) {
        return allows(AclOperation.DESCRIBE, subject);
    }

    default boolean mayReadAnyIn(Versions versions, String context) {
        return Lookups.subjectsOf(versions, context).stream()
                .map(Subject::parse)
                .anyMatch(this::mayRead);
    }

    /// Whether the client may read a subject that has the schema or refers to it. A deserializer
    /// follows references with the permissions of its own topic.
    default boolean mayReadAny(Versions versions, Collection<VersionKey> holders) {
        var seen = new HashSet<VersionKey>();
        var subjects = new HashSet<String>();
        var pending = new ArrayDeque<Iterator<VersionKey>>(List.of(holders.iterator()));
        while (!pending.isEmpty()) {
            for (Iterator<VersionKey> keys = pending.remove(); keys.hasNext(); ) {
                VersionKey key = keys.next();
                if (subjects.add(key.subject()) && mayRead(Subject.parse(key.subject()))) {
                    return true;
                }
                if (seen.add(key)) {
                    pending.add(versions.referrers(key).map(Version::key).iterator());
                }
            }
        }
        return false;
    }

    default void require(AclOperation operation, Subject subject) {
        require(operation, ResourceType.TOPIC, subject.topic(), "");
    }

    default void requireOnCluster(AclOperation operation) {
        require(operation, ResourceType.CLUSTER, ResourceType.CLUSTER_NAME, "");
    }

    default void require(RegistrationPermissions.Approval approval) {
        require(
                AclOperation.ALTER_CONFIGS,
                approval.resource(),
                approval.name(),
                ", because " + approval.reason());
    }

    private void require(
            AclOperation operation, ResourceType resource, String name, String explanation) {
        if (!allows(operation, resource, name)) {
            logDenial(operation, resource, name);
            throw Code.FORBIDDEN.because(
                    "Access denied: this requires the %s permission on %s %s%s",
                    operation, resource, name, explanation);
        }
    }
}
