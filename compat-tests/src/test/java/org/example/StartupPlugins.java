package org.example;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.metadata.authorizer.StandardAuthorizer;
import org.apache.kafka.server.authorizer.AuthorizerServerInfo;
import org.apache.kafka.server.policy.CreateTopicPolicy;
import org.apache.logging.log4j.LogManager;

/// Plug-ins that fail or have side effects while a node starts.
public final class StartupPlugins {
    private StartupPlugins() {}

    /// Fails unless `policy.token` is `valid`, and carelessly quotes the value.
    public static class DemandingPolicy implements CreateTopicPolicy {
        @Override
        public void configure(Map<String, ?> configs) {
            Object token = configs.get("policy.token");
            if (!"valid".equals(token)) {
                throw new IllegalArgumentException("the policy rejects the token " + token);
            }
        }

        @Override
        public void validate(RequestMetadata request) {}

        @Override
        public void close() {}
    }

    /// Ends the process.
    public static class ExitingPolicy extends DemandingPolicy {
        @Override
        public void configure(Map<String, ?> configs) {
            System.out.print("exiting with status 7");
            System.out.flush();
            Runtime.getRuntime().halt(7);
        }
    }

    /// Calls log4j directly, as libraries that use Commons Logging do.
    public static class LoggingPolicy extends DemandingPolicy {
        @Override
        public void configure(Map<String, ?> configs) {
            LogManager.getLogger(LoggingPolicy.class).error("The policy is configured");
        }
    }

    /// Fails while another instance is open in the process, as one that registers an MBean does.
    public static class ExclusivePolicy extends DemandingPolicy {
        private static final String REGISTRATION = "org.example.policy";

        @Override
        public void configure(Map<String, ?> configs) {
            if (System.setProperty(REGISTRATION, "open") != null) {
                throw new IllegalStateException("the policy is already registered");
            }
        }

        @Override
        public void close() {
            System.clearProperty(REGISTRATION);
        }
    }

    /// Fails only when the node starts it.
    public static class FailingAuthorizer extends StandardAuthorizer {
        @Override
        public Map<Endpoint, ? extends CompletionStage<Void>> start(AuthorizerServerInfo server) {
            throw new IllegalStateException("the policy server is unreachable");
        }
    }

    /// Listens on `reporter.port`, as exporters for Prometheus do.
    public static class ListeningReporter implements MetricsReporter {
        @Override
        public void configure(Map<String, ?> configs) {
            Endpoints.listen(Integer.parseInt(String.valueOf(configs.get("reporter.port"))));
        }

        @Override
        public void init(List<KafkaMetric> metrics) {}

        @Override
        public void metricChange(KafkaMetric metric) {}

        @Override
        public void metricRemoval(KafkaMetric metric) {}

        @Override
        public void close() {}
    }

    /// A separate class, like the library of a real reporter.
    private static final class Endpoints {
        private static final List<ServerSocket> OPEN = new CopyOnWriteArrayList<>();

        static void listen(int port) {
            try {
                OPEN.add(new ServerSocket(port, 1, InetAddress.getLoopbackAddress()));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
