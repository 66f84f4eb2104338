package dev.odradek.broker.security.acl;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchIllegalArgumentException;

import dev.odradek.base.net.Subnet;
import dev.odradek.broker.config.AuthorizerSettings;
import dev.odradek.broker.security.acl.Action.Purpose;
import dev.odradek.metadata.AclEntry;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.ImageDelta;
import dev.odradek.metadata.Provenance;
import dev.odradek.metadata.ResourceType;
import dev.odradek.raft.record.VersionedRecord;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.Principal;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.metadata.RemoveAccessControlEntryRecord;
import java.io.IOException;
import java.net.InetAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.metrics.Metrics;
import org.apache.kafka.common.metrics.internals.PluginMetricsImpl;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.security.auth.KafkaPrincipal;
import org.apache.kafka.common.security.auth.SecurityProtocol;
import org.apache.kafka.metadata.authorizer.StandardAcl;
import org.apache.kafka.server.authorizer.AuthorizableRequestContext;
import org.apache.kafka.server.authorizer.AuthorizationResult;
import org.apache.kafka.server.authorizer.internals.CidrUtils;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks that authorization decisions match those of Apache Kafka's authorizer, for random queries
/// against random, changing ACLs. `-Dodradek.acl.questions=1000000` runs more queries, and
/// `-Dseed=<n>` runs different ones.
///
/// No name starts with `*` or with a character that sorts before it. In Kafka's authorizer, a
/// wildcard does not match the former, and with some ACLs a query for the latter never returns.
class StandardAuthorizerAgreesWithKafkaTest {
    private static final int QUERIES = Integer.getInteger("odradek.acl.questions", 20_000);
    private static final int QUERIES_BETWEEN_CHANGES = 100;
    private static final int CHANGES_PER_ROUND = 10;
    private static final Principal SUPER_USER = new Principal("User", "root");
    private static final List<String> PRINCIPALS =
            List.of("User:alice", "User:bob:1", "Group:alice", "User:root");
    private static final List<String> ADDRESSES =
            List.of(
                    "10.0.0.0",
                    "10.0.0.1",
                    "10.0.0.3",
                    "10.0.0.4",
                    "200.1.2.3",
                    "::ffff:10.0.0.2",
                    "0:0:0:0:0:0:0:1",
                    "2001:db8::ffff",
                    "fe80::1%1");

    /// Addresses, networks, and malformed networks that an older release may have stored. The
    /// addresses have the JDK's spelling, because Kafka 4.4.0 matches no other.
    private static final List<String> HOSTS =
            List.of(
                    "10.0.0.1",
                    "10.0.0.2",
                    "0:0:0:0:0:0:0:1",
                    "localhost",
                    "10.0.0.0/30",
                    "10.0.0.1/32",
                    "10.9.9.9/8",
                    "128.0.0.0/1",
                    "0.0.0.0/0",
                    "::/0",
                    "::1/128",
                    "2001:db8::/112",
                    "fe80::/10",
                    "10/8",
                    "10.0.0.0/33",
                    "::ffff:10.0.0.0/104");

    private static final List<ResourceType> TYPES =
            List.of(ResourceType.TOPIC, ResourceType.GROUP, ResourceType.TRANSACTIONAL_ID);

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void everyDecisionMatchesKafka(boolean allowsWithoutAcl) throws IOException {
        long seed = Long.getLong("seed", 1);
        var random = new Random(seed);
        int allowed = 0;
        int queries = 0;
        while (queries < QUERIES / 2) {
            try (var authorizers = new AuthorizerPair(allowsWithoutAcl)) {
                for (int change = 0; change < CHANGES_PER_ROUND; change++) {
                    authorizers.change(random);
                    for (int i = 0; i < QUERIES_BETWEEN_CHANGES; i++) {
                        allowed += authorizers.compareRandomQuery(random, seed) ? 1 : 0;
                        queries++;
                    }
                }
            }
        }

        assertThat(allowed)
                .as("both allowed and denied decisions")
                .isBetween(queries / 10, queries * 9 / 10);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "10.0.0.0/8",
                "010.0.0.0/08",
                "10.0.0.1/32",
                "0.0.0.0/0",
                "10.0.0.0/33",
                "10.0.0.0/008",
                "10.0.0.0/+8",
                "10.0.0.0/-1",
                "10.0.0.0/",
                "/8",
                "/",
                "10/8",
                "10.0.0/8",
                "10.0.0.256/8",
                "10.0.0.0/8/8",
                " 10.0.0.0/8",
                "10.0.0.0/255.0.0.0",
                "localhost/8",
                "*/8",
                "::/0",
                "::1/128",
                "::1/129",
                "::1/",
                "::1/+64",
                "[::1]/64",
                "2001:DB8::/32",
                "fe80::%1/10",
                "::10.0.0.0/104",
                "::ffff:10.0.0.0/104",
                "::ffff:10.0.0.0/8",
                "1::2::3/64"
            })
    void acceptsSameNetworksAsKafka(String host) {
        assertThat(catchIllegalArgumentException(() -> Subnet.parseCidr(host)) == null)
                .isEqualTo(catchIllegalArgumentException(() -> CidrUtils.validate(host)) == null);
    }

    private static <T> T oneOf(List<T> all, Random random) {
        return all.get(random.nextInt(all.size()));
    }

    /// Returns a name from a small alphabet, so that many names share a prefix.
    private static String name(Random random) {
        var name = new StringBuilder();
        for (int length = 1 + random.nextInt(5); length > 0; length--) {
            name.append("aab-*".charAt(random.nextInt(name.isEmpty() ? 3 : 5)));
        }
        return name.toString();
    }

    private static AclOperation operation(Random random, AclOperation first) {
        int from = first.ordinal();
        return AclOperation.of(from + random.nextInt(AclOperation.values().length - from));
    }

    /// Both authorizers, loaded with the same ACLs.
    private static final class AuthorizerPair implements AutoCloseable {
        private final StandardAuthorizer ours;
        private final org.apache.kafka.metadata.authorizer.StandardAuthorizer theirs =
                new org.apache.kafka.metadata.authorizer.StandardAuthorizer();
        private final Metrics metrics = new Metrics();
        private final Map<Uuid, AclEntry> entries = new HashMap<>();
        private ClusterImage image = ClusterImage.EMPTY;
        private long offset;

        AuthorizerPair(boolean allowsWithoutAcl) {
            ours =
                    new StandardAuthorizer(
                            new AuthorizerSettings(Set.of(SUPER_USER), allowsWithoutAcl));
            theirs.configure(
                    Map.of(
                            "node.id",
                            "1",
                            "super.users",
                            SUPER_USER.toString(),
                            "allow.everyone.if.no.acl.found",
                            Boolean.toString(allowsWithoutAcl)));
            theirs.withPluginMetrics(new PluginMetricsImpl(metrics, Map.of()));
            theirs.completeInitialLoad();
        }

        /// Adds and removes random ACLs.
        void change(Random random) {
            var delta = new ImageDelta(image);
            for (Uuid id : List.copyOf(entries.keySet())) {
                if (random.nextInt(4) == 0) {
                    entries.remove(id);
                    delta.replay(
                            VersionedRecord.of(new RemoveAccessControlEntryRecord().id(id), 0));
                    theirs.removeAcl(toKafka(id));
                }
            }
            for (int count = random.nextInt(12); count > 0; count--) {
                AclEntry entry = entry(random);
                if (!entries.containsValue(entry)) {
                    var id = new Uuid(random.nextLong(), random.nextLong());
                    entries.put(id, entry);
                    delta.replay(VersionedRecord.of(entry.toRecord(id), 0));
                    theirs.addAcl(toKafka(id), toKafka(entry));
                }
            }
            image = delta.apply(new Provenance(++offset, 1, 0));
            ours.onImage(delta, image);
        }

        private static AclEntry entry(Random random) {
            boolean isWildcard = random.nextInt(5) == 0;
            boolean isPrefix = !isWildcard && random.nextBoolean();
            return new AclEntry(
                    oneOf(TYPES, random).code(),
                    isWildcard ? AclEntry.WILDCARD : name(random),
                    (isPrefix ? PatternType.PREFIXED : PatternType.LITERAL).code(),
                    random.nextInt(4) == 0 ? "User:*" : oneOf(PRINCIPALS, random),
                    random.nextBoolean() ? oneOf(HOSTS, random) : AclEntry.WILDCARD,
                    operation(random, AclOperation.ALL).code(),
                    (random.nextInt(4) == 0 ? PermissionType.DENY : PermissionType.ALLOW).code());
        }

        private static org.apache.kafka.common.Uuid toKafka(Uuid id) {
            return new org.apache.kafka.common.Uuid(
                    id.mostSignificantBits(), id.leastSignificantBits());
        }

        private static StandardAcl toKafka(AclEntry entry) {
            return new StandardAcl(
                    org.apache.kafka.common.resource.ResourceType.fromCode(entry.resourceType()),
                    entry.resourceName(),
                    org.apache.kafka.common.resource.PatternType.fromCode(entry.patternType()),
                    entry.principal(),
                    entry.host(),
                    org.apache.kafka.common.acl.AclOperation.fromCode(entry.operation()),
                    AclPermissionType.fromCode(entry.permissionType()));
        }

        boolean compareRandomQuery(Random random, long seed) {
            var principal = Principal.parse(oneOf(PRINCIPALS, random));
            var client =
                    new Client(
                            principal,
                            InetAddress.ofLiteral(oneOf(ADDRESSES, random)),
                            ApiKey.LIST_OFFSETS,
                            null);
            var action =
                    new Action(
                            operation(random, AclOperation.READ),
                            oneOf(TYPES, random),
                            name(random),
                            Purpose.FILTER);
            var context = new Context(client);
            var operation =
                    org.apache.kafka.common.acl.AclOperation.fromCode(action.operation().code());
            var type =
                    org.apache.kafka.common.resource.ResourceType.fromCode(
                            action.resource().code());
            var pattern =
                    new ResourcePattern(
                            type,
                            action.name(),
                            org.apache.kafka.common.resource.PatternType.LITERAL);
            var toKafka =
                    new org.apache.kafka.server.authorizer.Action(
                            operation, pattern, 1, true, false);

            boolean isAllowed = ours.allows(client, action);
            assertThat(isAllowed)
                    .as("seed %d: %s %s with ACLs %s", seed, client, action, entries.values())
                    .isEqualTo(
                            theirs.authorize(context, List.of(toKafka)).getFirst()
                                    == AuthorizationResult.ALLOWED);
            assertThat(ours.allowsAny(client, action.operation(), action.resource()))
                    .as(
                            "seed %d: %s any resource for %s with ACLs %s",
                            seed, client, action, entries.values())
                    .isEqualTo(
                            theirs.authorizeByResourceType(context, operation, type)
                                    == AuthorizationResult.ALLOWED);
            return isAllowed;
        }

        @Override
        public void close() throws IOException {
            theirs.close();
            metrics.close();
        }
    }

    private record Context(Client client) implements AuthorizableRequestContext {
        @Override
        public String listenerName() {
            return "PLAINTEXT";
        }

        @Override
        public SecurityProtocol securityProtocol() {
            return SecurityProtocol.PLAINTEXT;
        }

        @Override
        public KafkaPrincipal principal() {
            return new KafkaPrincipal(client.principal().type(), client.principal().name());
        }

        @Override
        public InetAddress clientAddress() {
            return client.address();
        }

        @Override
        public int requestType() {
            return client.api().id();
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
}
