package dev.odradek.benchmarks.work;

import dev.odradek.benchmarks.peer.Peer;
import dev.odradek.benchmarks.result.Findings;
import dev.odradek.compat.harness.Certificates;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Node;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// Measures the cost of security on a node with a TLS listener and a SASL listener.
public record Secured(String name) implements Stage {
    private static final String TLS_CLIENTS = "tls-clients";
    private static final String TLS_CONNECTIONS = "tls-connections";
    private static final String SCRAM_LOGINS = "scram-logins";
    private static final double MEGABYTES_PER_SECOND = 20;

    @Override
    public List<String> parts() {
        return List.of(name, TLS_CLIENTS, TLS_CONNECTIONS, SCRAM_LOGINS);
    }

    @Override
    public void run(Peer peer, int round, Pace pace, Findings findings, Progress progress)
            throws MeasurementRejectedException {
        var certificates = Certificates.make(Home.work().resolve("bench-certificates"), "node");
        Map<String, String> settings = new HashMap<>(certificates.settings("node"));
        settings.putAll(ScramAuthentications.listenerSettings("LOGIN"));
        settings.put(
                "listener.security.protocol.map",
                "CONTROLLER:PLAINTEXT,PLAINTEXT:PLAINTEXT,TLS:SSL,LOGIN:SASL_PLAINTEXT");
        try (Node node = peer.node("bench-" + peer.key(), settings)) {
            progress.stepStarted(name + ": start");
            node.start(peer.kind());
            try (var broker = new MeasuredBroker(peer, round, pace, findings, node)) {
                Map<String, String> clientSettings = new HashMap<>(certificates.trust());
                clientSettings.put("security.protocol", "SSL");
                clientSettings.put("bootstrap.servers", node.bootstrap("TLS"));
                for (Workload work :
                        List.of(
                                new StockClients(TLS_CLIENTS, MEGABYTES_PER_SECOND, clientSettings),
                                new TlsConnections(
                                        TLS_CONNECTIONS,
                                        node.port("TLS"),
                                        certificates.certificate("node")),
                                new ScramAuthentications(SCRAM_LOGINS, node.port("LOGIN")))) {
                    progress.stepStarted(work.name());
                    broker.runWorkload(work);
                }
            }
        }
    }
}
