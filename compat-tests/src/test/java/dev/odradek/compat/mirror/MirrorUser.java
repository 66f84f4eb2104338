package dev.odradek.compat.mirror;

import static org.apache.kafka.common.acl.AclOperation.ALTER;
import static org.apache.kafka.common.acl.AclOperation.ALTER_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.CREATE;
import static org.apache.kafka.common.acl.AclOperation.DELETE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE;
import static org.apache.kafka.common.acl.AclOperation.DESCRIBE_CONFIGS;
import static org.apache.kafka.common.acl.AclOperation.READ;
import static org.apache.kafka.common.acl.AclOperation.WRITE;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.SaslLogin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// A user who connects with TLS and SCRAM, and has only the permissions that the guide lists. The
/// test's own clients are super users on the plaintext listener.
record MirrorUser(Certificates certificates) {
    static final SaslLogin LOGIN = new SaslLogin("SCRAM-SHA-512", "mirror", "secret");

    /// The user of [OrderCounts].
    static final SaslLogin APPLICATION = new SaslLogin(LOGIN.mechanism(), OrderCounts.ID, "secret");

    static final List<AclBinding> APPLICATION_ACLS =
            Stream.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID)
                    .map(type ->
                            new AclBinding(
                                    new ResourcePattern(type, OrderCounts.ID, PatternType.PREFIXED),
                                    new AccessControlEntry(
                                            "User:" + APPLICATION.user(),
                                            "*",
                                            AclOperation.ALL,
                                            AclPermissionType.ALLOW)))
                    .toList();

    static final List<AclBinding> SOURCE_ACLS =
            Stream.of(
                            allow(ResourceType.TOPIC, READ, DESCRIBE_CONFIGS),
                            allow(ResourceType.GROUP, DESCRIBE),
                            allow(ResourceType.CLUSTER, DESCRIBE))
                    .flatMap(acls -> acls)
                    .toList();
    static final List<AclBinding> TARGET_ACLS =
            Stream.of(
                            allow(
                                    ResourceType.TOPIC,
                                    CREATE,
                                    READ,
                                    WRITE,
                                    DELETE,
                                    ALTER,
                                    ALTER_CONFIGS),
                            allow(ResourceType.GROUP, READ),
                            allow(ResourceType.CLUSTER, ALTER))
                    .flatMap(acls -> acls)
                    .toList();

    private static final String LISTENER = "SECURE";

    static MirrorUser create() {
        return new MirrorUser(Certificates.make(Home.work().resolve("mirror-keys"), "broker"));
    }

    private static Stream<AclBinding> allow(ResourceType type, AclOperation... operations) {
        var resource =
                new ResourcePattern(
                        type,
                        type == ResourceType.CLUSTER ? "kafka-cluster" : "*",
                        PatternType.LITERAL);
        return Stream.of(operations)
                .map(operation ->
                        new AccessControlEntry(
                                "User:mirror", "*", operation, AclPermissionType.ALLOW))
                .map(entry -> new AclBinding(resource, entry));
    }

    Map<String, String> brokerSettings() {
        var settings = new HashMap<>(certificates.settings("broker"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:PLAINTEXT,SECURE:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", LOGIN.mechanism());
        settings.put(LOGIN.setting(LISTENER), LOGIN.jaas(Map.of()));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS");
        return settings;
    }

    /// Returns the options of the storage tool that create both users.
    static List<String> addUsers() {
        return Stream.concat(LOGIN.addScram().stream(), APPLICATION.addScram().stream()).toList();
    }

    static void grant(List<Node> brokers, List<AclBinding> acls)
            throws ExecutionException, InterruptedException {
        try (Admin admin = Clients.of(brokers.getFirst().bootstrap()).admin()) {
            admin.createAcls(acls).all().get();
        }
        brokers.forEach(broker -> awaitAcls(broker, acls));
    }

    /// Returns the client settings of a user.
    Clients client(SaslLogin login, List<Node> brokers) {
        var addresses = brokers.stream().map(broker -> broker.bootstrap(LISTENER)).toList();
        return Clients.of(String.join(",", addresses))
                .with(login.settings())
                .with(certificates.trust())
                .with("security.protocol", "SASL_SSL");
    }

    static void awaitAcls(Node node, List<AclBinding> acls) {
        try (Admin admin = Clients.of(node.bootstrap()).admin()) {
            Await.until(
                    "the ACLs " + acls,
                    () -> admin.describeAcls(AclBindingFilter.ANY).values().get(),
                    found -> found.containsAll(acls));
        }
    }
}
