package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.Shape;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;

/// Runs a load on three nodes whose clients and followers use SASL_SSL. ACLs authorize the clients.
/// The benchmark's admin client and the controllers use plaintext, as super users.
public record SecuredCluster(ClusterLoad load) implements Stage {
    private static final String LOGIN =
            "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%s\" password=\"secret\"%s;";

    @Override
    public String name() {
        return load.name();
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress) {
        var certificates = Certificates.make(Home.work().resolve("bench-certificates"), "node");
        progress.stepStarted(name());
        try (var cluster =
                peer.cluster(
                        "bench-" + peer.key(),
                        Shape.combined(Replicated.NODES),
                        nodeSettings(certificates),
                        port -> port)) {
            try (var broker = new MeasuredBroker(peer, round, pace, findings, cluster.start())) {
                // The load waits until all nodes serve its topic, which follows these ACLs in the
                // metadata log.
                MeasuredBroker.get(broker.admin().createAcls(acls()).all());
                broker.clientSettings(clientSettings(certificates, broker.node()));
                broker.runWorkload(load);
            }
        }
    }

    private static Map<String, String> nodeSettings(Certificates certificates) {
        Map<String, String> settings = new HashMap<>(certificates.settings("node"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,BROKERS:SASL_SSL,CLIENTS:SASL_SSL");
        settings.put("sasl.enabled.mechanisms", "PLAIN");
        settings.put("sasl.mechanism.inter.broker.protocol", "PLAIN");
        for (String listener : List.of("brokers", "clients")) {
            settings.put(
                    "listener.name." + listener + ".plain.sasl.jaas.config",
                    LOGIN.formatted("broker", " user_broker=\"secret\" user_client=\"secret\""));
        }
        settings.put(
                "authorizer.class.name", "org.apache.kafka.metadata.authorizer.StandardAuthorizer");
        settings.put("super.users", "User:ANONYMOUS;User:broker");
        return settings;
    }

    private static Map<String, String> clientSettings(Certificates certificates, Node node) {
        Map<String, String> settings = new HashMap<>(certificates.trust());
        settings.put("bootstrap.servers", node.bootstrap("CLIENTS"));
        settings.put("security.protocol", "SASL_SSL");
        settings.put("sasl.mechanism", "PLAIN");
        settings.put("sasl.jaas.config", LOGIN.formatted("client", ""));
        return settings;
    }

    private List<AclBinding> acls() {
        var entry =
                new AccessControlEntry(
                        "User:client", "*", AclOperation.ALL, AclPermissionType.ALLOW);
        return Stream.of(ResourceType.TOPIC, ResourceType.GROUP)
                .map(type ->
                        new AclBinding(
                                new ResourcePattern(type, name(), PatternType.PREFIXED), entry))
                .toList();
    }
}
