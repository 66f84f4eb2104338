package dev.odradek.benchmarks.micro;

import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.security.acl.Action;
import dev.odradek.broker.security.acl.Client;
import dev.odradek.broker.security.acl.StandardAuthorizer;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Uuid;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;
import org.openjdk.jmh.annotations.TearDown;

/// Authorizes a write to a topic, as every Produce request does. There is one ACL per topic, and
/// every tenth ACL has a prefixed pattern.
@State(Scope.Thread)
@SuppressWarnings("NullAway.Init") // prepare() initializes the fields
public class AuthorizerBenchmark extends PartBenchmark {
    private static final int USERS = 100;
    private static final int PREFIX_EVERY = 10;
    private static final int REQUESTS = 1024;
    private static final InetAddress ADDRESS = InetAddress.getLoopbackAddress();

    @Param({"10", "10000"})
    public int entries;

    private final StandardAuthorizer ours =
            new StandardAuthorizer(new AuthorizerSettings(Set.of(), false));
    private final org.apache.kafka.metadata.authorizer.StandardAuthorizer theirs =
            new org.apache.kafka.metadata.authorizer.StandardAuthorizer();
    private final Metrics metrics = new Metrics();
    private final Client[] clients = new Client[REQUESTS];
    private final Action[] actions = new Action[REQUESTS];
    private final Context[] contexts = new Context[REQUESTS];
    private final List<List<org.apache.kafka.server.authorizer.Action>> kafkaActions =
            new ArrayList<>();
    private int next;

    /// The request context for Kafka's authorizer.
    private record Context(KafkaPrincipal principal) implements AuthorizableRequestContext {
        @Override
        public String listenerName() {
            return "PLAINTEXT";
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.PLAINTEXT;
        }

        @Override
        public InetAddress clientAddress() {
            return ADDRESS;
        }

        @Override
        public int requestType() {
            return ApiKey.PRODUCE.id();
        }

        @Override
        public int requestVersion() {
            return 0;
        }

        @Override
        public String clientId() {
            return "";
        }

        @Override
        public int correlationId() {
            return 0;
        }
    }

    @Setup
    public void prepare() {
        theirs.configure(Map.of("node.id", "1"));
        theirs.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
        theirs.completeInitialLoad();
        var delta = new ImageDelta(ClusterImage.EMPTY);
        for (int i = 0; i < entries; i++) {
            boolean isPrefix = i % PREFIX_EVERY == 0;
            var pattern = isPrefix ? PatternType.PREFIXED : PatternType.LITERAL;
            delta.replay(
                    VersionedRecord.of(
                            new AclEntry(
                                            ResourceType.TOPIC.code(),
                                            topic(i),
                                            pattern.code(),
                                            "User:" + user(i),
                                            AclEntry.WILDCARD,
                                            AclOperation.WRITE.code(),
                                            AclEntry.PermissionType.ALLOW.code())
                                    .toRecord(new Uuid(1, i)),
                            0));
            theirs.addAcl(
                    new org.apache.kafka.common.Uuid(1, i),
                    new StandardAcl(
                            org.apache.kafka.common.resource.ResourceType.TOPIC,
                            topic(i),
                            pattern,
                            "User:" + user(i),
                            AclEntry.WILDCARD,
                            org.apache.kafka.common.acl.AclOperation.WRITE,
                            AclPermissionType.ALLOW));
        }
        ours.onImage(delta, delta.apply(new Provenance(1, 1, 0)));
        for (int i = 0; i < REQUESTS; i++) {
            int entry = (int) ((long) i * entries / REQUESTS);
            clients[i] =
                    new Client(new Principal("User", user(entry)), ADDRESS, ApiKey.PRODUCE, null);
            actions[i] =
                    new Action(
                            AclOperation.WRITE,
                            ResourceType.TOPIC,
                            topic(entry),
                            Action.Purpose.ACCESS,
                            1);
            contexts[i] = new Context(new KafkaPrincipal("User", user(entry)));
            kafkaActions.add(
                    List.of(
                            new org.apache.kafka.server.authorizer.Action(
                                    org.apache.kafka.common.acl.AclOperation.WRITE,
                                    new ResourcePattern(
                                            org.apache.kafka.common.resource.ResourceType.TOPIC,
                                            topic(entry),
                                            PatternType.LITERAL),
                                    1,
                                    true,
                                    true)));
        }
        for (int i = 0; i < 2 * REQUESTS; i++) {
            check(i < REQUESTS ? odradek() : kafka(), "a write that an ACL allows was denied");
        }
    }

    private static String topic(int entry) {
        return "department-" + entry % 37 + ".orders-" + entry;
    }

    private static String user(int entry) {
        return "service-" + entry % USERS;
    }

    @Benchmark
    public boolean odradek() {
        int index = next++ % REQUESTS;
        return ours.allows(clients[index], actions[index]);
    }

    @Benchmark
    public boolean kafka() {
        int index = next++ % REQUESTS;
        return theirs.authorize(contexts[index], kafkaActions.get(index)).getFirst()
                == AuthorizationResult.ALLOWED;
    }

    @TearDown
    public void release() throws IOException {
        theirs.close();
        metrics.close();
    }
}
