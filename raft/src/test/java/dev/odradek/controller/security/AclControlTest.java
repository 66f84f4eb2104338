package dev.odradek.controller.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.controller.TestCluster;
import dev.odradek.metadata.AclEntry.PatternType;
import dev.odradek.metadata.AclEntry.PermissionType;
import dev.odradek.metadata.AclOperation;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.metadata.ResourceType;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.CreateAclsRequest;
import dev.odradek.wire.message.CreateAclsRequest.AclCreation;
import dev.odradek.wire.message.CreateAclsResponse.AclCreationResult;
import dev.odradek.wire.message.DeleteAclsRequest;
import dev.odradek.wire.message.DeleteAclsResponse.DeleteAclsFilterResult;
import dev.odradek.wire.message.DescribeAclsRequest;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AclControlTest {
    private TestCluster cluster = TestCluster.fresh();

    private static AclCreation entry(PatternType pattern, String name) {
        return new AclCreation()
                .resourceType(ResourceType.TOPIC.code())
                .resourceName(name)
                .resourcePatternType(pattern.code())
                .principal("User:ann")
                .host("*")
                .operation(AclOperation.READ.code())
                .permissionType(PermissionType.ALLOW.code());
    }

    private List<AclCreationResult> create(AclCreation... entries) {
        var request = new CreateAclsRequest();
        request.creations().addAll(List.of(entries));
        return cluster.call(Apis.CREATE_ACLS, request).results();
    }

    private DeleteAclsFilterResult delete(PatternType pattern, @Nullable String name) {
        var request = new DeleteAclsRequest();
        request.filters()
                .add(
                        new DeleteAclsRequest.DeleteAclsFilter()
                                .resourceTypeFilter(ResourceType.TOPIC.code())
                                .resourceNameFilter(name)
                                .patternTypeFilter(pattern.code())
                                .principalFilter(null)
                                .hostFilter(null)
                                .operation(AclOperation.ANY.code())
                                .permissionType(PermissionType.ANY.code()));
        return cluster.call(Apis.DELETE_ACLS, request).filterResults().getFirst();
    }

    private List<String> described(PatternType pattern, @Nullable String name) {
        var request =
                new DescribeAclsRequest()
                        .resourceTypeFilter(ResourceType.ANY.code())
                        .resourceNameFilter(name)
                        .patternTypeFilter(pattern.code())
                        .principalFilter(null)
                        .hostFilter(null)
                        .operation(AclOperation.ANY.code())
                        .permissionType(PermissionType.ANY.code());
        return AclControl.describe(cluster.image(), request).resources().stream()
                .map(resource -> resource.resourceName())
                .sorted()
                .toList();
    }

    @Test
    void createIsIdempotent() {
        var entry = entry(PatternType.LITERAL, "orders");
        assertThat(create(entry, entry)).allMatch(result -> result.errorCode() == 0);
        assertThat(create(entry)).allMatch(result -> result.errorCode() == 0);

        assertThat(cluster.image().acls().byId()).hasSize(1);
    }

    @Test
    void invalidAclDoesNotAffectOthers() {
        List<AclCreationResult> results =
                create(
                        entry(PatternType.LITERAL, "orders"),
                        entry(PatternType.MATCH, "orders"),
                        entry(PatternType.LITERAL, ""),
                        entry(PatternType.LITERAL, "orders").principal("ann"),
                        entry(PatternType.LITERAL, "orders").operation(AclOperation.ANY.code()),
                        entry(PatternType.LITERAL, "orders").permissionType((byte) 9),
                        entry(PatternType.LITERAL, "orders")
                                .resourceType(ResourceType.CLUSTER.code()));

        assertThat(results.getFirst().errorCode()).isZero();
        assertThat(results.subList(1, results.size()))
                .allMatch(result -> result.errorCode() == ErrorCode.INVALID_REQUEST.code())
                .extracting(AclCreationResult::errorMessage)
                .satisfiesExactly(
                        text -> assertThat(text).isEqualTo("Invalid patternType MATCH"),
                        text -> assertThat(text).isEqualTo("Invalid empty resource name"),
                        text -> assertThat(text).startsWith("Could not parse principal from `ann`"),
                        text -> assertThat(text).isEqualTo("Invalid operation ANY"),
                        text -> assertThat(text).isEqualTo("Invalid permissionType UNKNOWN"),
                        text -> assertThat(text).contains("CLUSTER", "kafka-cluster"));
        assertThat(cluster.image().acls().byId()).hasSize(1);
    }

    @Test
    void filtersMatchByPatternTypeAndName() {
        create(
                entry(PatternType.LITERAL, "orders"),
                entry(PatternType.LITERAL, "*"),
                entry(PatternType.PREFIXED, "ord"),
                entry(PatternType.PREFIXED, "pay"));

        assertThat(described(PatternType.MATCH, "orders")).containsExactly("*", "ord", "orders");
        assertThat(described(PatternType.PREFIXED, null)).containsExactly("ord", "pay");
        assertThat(described(PatternType.ANY, "orders")).containsExactly("orders");
        assertThat(described(PatternType.LITERAL, "ord")).isEmpty();

        assertThat(delete(PatternType.UNKNOWN, null).errorCode())
                .isEqualTo(ErrorCode.INVALID_REQUEST.code());
        assertThat(delete(PatternType.MATCH, "orders").matchingAcls()).hasSize(3);
        assertThat(described(PatternType.ANY, null)).containsExactly("pay");
    }

    private static AclCreation forHost(String host) {
        return entry(PatternType.LITERAL, "orders").host(host);
    }

    @Test
    void createsAclsForValidNetworksOnly() {
        cluster = TestCluster.at(MetadataVersion.V4_4_IV1);

        assertThat(create(forHost("10.0.0.0/8"), forHost("2001:db8::/32")))
                .allMatch(result -> result.errorCode() == 0);
        assertThat(create(forHost("10.0.0.0/33"), forHost("localhost/8"), forHost("")))
                .allMatch(result -> result.errorCode() == ErrorCode.INVALID_REQUEST.code())
                .extracting(AclCreationResult::errorMessage)
                .satisfiesExactly(
                        text -> assertThat(text).contains("10.0.0.0/33", "between 0 and 32"),
                        text -> assertThat(text).contains("localhost/8", "such as 10.0.0.0/8"),
                        text -> assertThat(text).startsWith("The host must not be empty"));
        assertThat(cluster.image().acls().byId()).hasSize(2);
    }

    @Test
    void rejectsNetworksWhileOlderNodesMayIgnoreThem() {
        cluster = TestCluster.at(MetadataVersion.V4_4_IV0);

        List<AclCreationResult> results = create(forHost("10.0.0.0/8"), forHost("10.0.0.1"));

        assertThat(results.getFirst().errorCode()).isEqualTo(ErrorCode.UNSUPPORTED_VERSION.code());
        assertThat(results.getFirst().errorMessage()).contains("4.4-IV1");
        assertThat(results.getLast().errorCode()).isZero();
        assertThat(cluster.image().acls().byId()).hasSize(1);
    }

    @Test
    void indexesFindWhatAScanFinds() {
        var random = new Random(1);
        Supplier<String> names =
                () -> random.nextInt(20) == 0 ? "*" : Integer.toString(random.nextInt(200), 3);
        for (int i = 0; i < 1_000; i++) {
            create(
                    entry(PatternType.of(3 + random.nextInt(2)), names.get())
                            .principal("User:" + random.nextInt(30)));
            if (i % 5 == 0) {
                delete(PatternType.LITERAL, names.get());
            }
            var filter =
                    new AclFilter(
                            ResourceType.ANY,
                            random.nextInt(4) == 0 ? null : names.get(),
                            PatternType.of(1 + random.nextInt(4)),
                            random.nextBoolean() ? null : "User:" + random.nextInt(30),
                            null,
                            AclOperation.ANY,
                            PermissionType.ANY);
            var all = cluster.image().acls().byId().values();

            assertThat(List.copyOf(filter.select(cluster.image().acls()).values()))
                    .isEqualTo(all.stream().filter(filter::matches).toList());
            assertThat(Set.copyOf(all)).hasSameSizeAs(all);
        }
    }
}
