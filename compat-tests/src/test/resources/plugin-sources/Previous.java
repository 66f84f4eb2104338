import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.kafka.clients.Metadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.common.Endpoint;
import org.apache.kafka.common.MessageFormatter;
import org.apache.kafka.common.acl.*;
import org.apache.kafka.common.config.ConfigData;
import org.apache.kafka.common.config.provider.ConfigProvider;
import org.apache.kafka.common.internals.ClusterResourceListeners;
import org.apache.kafka.common.metrics.KafkaMetric;
import org.apache.kafka.common.metrics.MetricsReporter;
import org.apache.kafka.common.resource.*;
import org.apache.kafka.common.utils.AppInfoParser;
import org.apache.kafka.common.utils.KafkaThread;
import org.apache.kafka.common.utils.LogContext;
import org.apache.kafka.common.utils.Sanitizer;
import org.apache.kafka.common.utils.SecurityUtils;
import org.apache.kafka.server.authorizer.*;
import org.apache.kafka.server.policy.CreateTopicPolicy;

/// Plug-ins that PluginReleasesIT compiles against Kafka 4.3. Each uses a class that 4.4 moved.
public class Previous {
    /// Resolves every key to the version of Kafka's client.
    public static class Version implements ConfigProvider {
        public void configure(Map<String, ?> configs) {}

        public ConfigData get(String path) {
            return new ConfigData(Map.of());
        }

        public ConfigData get(String path, Set<String> keys) {
            return new ConfigData(Map.of(keys.iterator().next(), AppInfoParser.getVersion()));
        }

        public void close() {}
    }

    /// Prints a line from its own thread when it is configured.
    public static class Reporter implements MetricsReporter {
        public void configure(Map<String, ?> configs) {
            KafkaThread.nonDaemon("reporter", () -> System.out.println("Reporter started")).start();
        }

        public void init(List<KafkaMetric> metrics) {}

        public void metricChange(KafkaMetric metric) {}

        public void metricRemoval(KafkaMetric metric) {}

        public void close() {}
    }

    /// Prints each value in URL encoding.
    public static class Formatter implements MessageFormatter {
        public void writeTo(ConsumerRecord<byte[], byte[]> record, PrintStream out) {
            out.println(Sanitizer.sanitize(new String(record.value(), StandardCharsets.UTF_8)));
        }
    }

    /// Allows writes only to the topic `t`. An idempotent producer gets its ID only if the
    /// inherited `authorizeByResourceType` matches its address against the network in the ACL.
    public static class NetworkAuthorizer implements Authorizer {
        private final AclBinding acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.LITERAL),
                        new AccessControlEntry(
                                SecurityUtils.parseKafkaPrincipal("User:ANONYMOUS").toString(),
                                "127.0.0.0/8",
                                AclOperation.WRITE,
                                AclPermissionType.ALLOW));

        public void configure(Map<String, ?> configs) {}

        public Map<Endpoint, CompletionStage<Void>> start(AuthorizerServerInfo info) {
            Map<Endpoint, CompletionStage<Void>> ready = new HashMap<>();
            info.endpoints().forEach(each -> ready.put(each, CompletableFuture.completedFuture(null)));
            return ready;
        }

        public List<AuthorizationResult> authorize(AuthorizableRequestContext context, List<Action> actions) {
            return actions.stream()
                    .map(action -> allows(action) ? AuthorizationResult.ALLOWED : AuthorizationResult.DENIED)
                    .toList();
        }

        private boolean allows(Action action) {
            return switch (action.operation()) {
                case WRITE, IDEMPOTENT_WRITE -> action.resourcePattern().equals(acl.pattern());
                default -> true;
            };
        }

        public Iterable<AclBinding> acls(AclBindingFilter filter) {
            return List.of(acl);
        }

        public List<CompletionStage<AclCreateResult>> createAcls(
                AuthorizableRequestContext context, List<AclBinding> acls) {
            throw new UnsupportedOperationException();
        }

        public List<CompletionStage<AclDeleteResult>> deleteAcls(
                AuthorizableRequestContext context, List<AclBindingFilter> filters) {
            throw new UnsupportedOperationException();
        }

        public void close() {}
    }

    /// Passes a moved class to one of the client's internal classes, which cannot link with 4.4.
    public static class Unlinkable implements CreateTopicPolicy {
        public void configure(Map<String, ?> configs) {
            new Metadata(1, 1, 1, new LogContext(), new ClusterResourceListeners()).close();
        }

        public void validate(RequestMetadata request) {}

        public void close() {}
    }
}
