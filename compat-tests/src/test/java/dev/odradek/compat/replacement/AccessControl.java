package dev.odradek.compat.replacement;

import static dev.odradek.compat.directory.ClusterView.get;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.SaslLogin;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.errors.ClusterAuthorizationException;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// SASL and ACLs of a cluster whose nodes are being replaced. Brokers authenticate to each other,
/// and users to the listener `USERS`. Clients of the plaintext listener are super users.
final class AccessControl {
    private static final String USERS = "USERS";
    private static final String PASSWORD = "secret";

    /// PLAIN has a fixed list of users.
    private static final int USERS_MAX = 20;

    private final boolean hasScram;
    private final SaslLogin broker;
    private int users;

    /// @param hasScram false for a cluster that cannot store SCRAM credentials, which uses PLAIN
    AccessControl(boolean hasScram) {
        this.hasScram = hasScram;
        this.broker = new SaslLogin(hasScram ? "SCRAM-SHA-256" : "PLAIN", "broker", PASSWORD);
    }

    /// Returns the settings of every node.
    Map<String, String> settings() {
        var options = new HashMap<>(Map.of("username", broker.user(), "password", PASSWORD));
        if (!hasScram) {
            options.put("user_" + broker.user(), PASSWORD);
            for (int number = 0; number < USERS_MAX; number++) {
                options.put("user_" + user(number).user(), PASSWORD);
            }
        }
        var settings = new HashMap<String, String>();
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:SASL_PLAINTEXT,USERS:SASL_PLAINTEXT");
        settings.put("sasl.enabled.mechanisms", broker.mechanism());
        settings.put("sasl.mechanism.inter.broker.protocol", broker.mechanism());
        settings.put(broker.setting("BROKERS"), broker.jaas(options));
        settings.put(broker.setting(USERS), broker.jaas(options));
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS;User:" + broker.user());
        return settings;
    }

    /// Returns the arguments of `kafka-storage.sh format` that add the brokers' credential.
    List<String> formatArguments() {
        return hasScram ? broker.addScram() : List.of();
    }

    /// Adds a user who may describe the configs of brokers, and use the topic, the group and the
    /// transactional ID `name`.
    ///
    /// @return the settings of a client of that user
    Clients addUser(Cluster cluster, String name) {
        SaslLogin login = user(users++);
        try (var admin = Clients.of(cluster.bootstrap()).admin()) {
            if (hasScram) {
                var info = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
                var credential = new UserScramCredentialUpsertion(login.user(), info, PASSWORD);
                get(admin.alterUserScramCredentials(List.of(credential)).all());
            }
            var acls =
                    List.of(
                            allow(
                                    login,
                                    AclOperation.DESCRIBE_CONFIGS,
                                    ResourceType.CLUSTER,
                                    "kafka-cluster"),
                            allow(login, AclOperation.WRITE, ResourceType.TRANSACTIONAL_ID, name),
                            allow(login, AclOperation.READ, ResourceType.GROUP, name),
                            allow(login, AclOperation.ALL, ResourceType.TOPIC, name));
            get(admin.createAcls(acls).all());
        }
        return clients(cluster, login);
    }

    /// Checks that every broker authenticates the first and the newest user, and permits them only
    /// what their ACLs allow.
    void check(Cluster cluster) {
        Stream.of(0, users - 1)
                .distinct()
                .forEach(number -> {
                    try (var admin = clients(cluster, user(number)).admin()) {
                        cluster.brokers().forEach(member -> check(admin, member));
                    }
                });
    }

    /// Both requests go to the given broker.
    private static void check(Admin admin, Member member) {
        var resource =
                new ConfigResource(ConfigResource.Type.BROKER, Integer.toString(member.id()));
        assertThat(get(admin.describeConfigs(List.of(resource)).all())).containsKey(resource);
        assertThatThrownBy(() -> get(admin.describeLogDirs(List.of(member.id())).allDescriptions()))
                .as("a request without permission to %s", member)
                .hasRootCauseInstanceOf(ClusterAuthorizationException.class);
    }

    private SaslLogin user(int number) {
        return new SaslLogin(broker.mechanism(), "user" + number, PASSWORD);
    }

    private static AclBinding allow(
            SaslLogin login, AclOperation operation, ResourceType type, String name) {
        return new AclBinding(
                new ResourcePattern(type, name, PatternType.LITERAL),
                new AccessControlEntry(
                        "User:" + login.user(), "*", operation, AclPermissionType.ALLOW));
    }

    private static Clients clients(Cluster cluster, SaslLogin login) {
        return Clients.of(
                        cluster.brokers().stream()
                                .map(member -> member.node().bootstrap(USERS))
                                .collect(Collectors.joining(",")))
                .with(login.settings());
    }
}
