package dev.odradek.broker.mirror.cli;

import static dev.odradek.broker.mirror.cluster.AdministeredCluster.MIN_ISR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.mirror.cluster.AdministeredCluster;
import dev.odradek.broker.mirror.cluster.ModelCluster;
import dev.odradek.broker.mirror.cluster.VirtualLoop;
import dev.odradek.broker.mirror.groups.Committed;
import dev.odradek.metadata.TopicMirror;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.message.ApiVersionsResponse;
import dev.odradek.wire.message.ListGroupsRequest;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/// Checks a source with the topic `orders`. `MirrorCommandIT` covers the errors that real nodes can
/// cause.
class MirrorCheckTest {
    private final VirtualLoop loop = new VirtualLoop();
    private final AdministeredCluster source = new AdministeredCluster(loop, true);
    private final AdministeredCluster target = new AdministeredCluster(loop, false);
    private final ModelCluster.Topic orders = source.model.create("orders", 0);
    private @Nullable Short replicationFactor;
    private boolean passed;

    @Test
    void isSilentIfTheTargetReplicatesAsTheSourceDoes() throws Exception {
        replicateOrders();

        assertThat(findings("check --topics orders")).isEmpty();
        assertThat(target.model.topics).isEmpty();
    }

    @Test
    void warnsIfTheTargetHasTooFewBrokers() throws Exception {
        replicateOrders();
        target.model.brokers = 2;

        assertThat(finding("check --topics orders"))
                .contains(
                        "warning: The mirror orders will have replication factor 2 and min.insync.replicas=1 instead of the source's 3 and 2, because the target has only 2 brokers",
                        "kafka-reassign-partitions.sh");
        assertThat(passed).isTrue();
    }

    @Test
    void namesThePolicyThatLimitsReplicas() throws Exception {
        replicateOrders();
        target.policy = (factor, _) -> factor == 1;

        assertThat(finding("check --topics orders"))
                .contains("factor 1", "because the target rejects more: Not with factor 3");
    }

    @Test
    void namesTheOptionThatLimitsReplicas() throws Exception {
        replicateOrders();
        replicationFactor = 2;

        assertThat(finding("check --topics orders")).contains("because --replication-factor is 2");
    }

    @Test
    void warnsOfReplicasOnABrokerThatIsDown() throws Exception {
        replicateOrders();
        target.model.brokers = 2;
        target.fencedBrokers = 1;

        assertThat(finding("check --topics orders")).contains("Brokers [3] of the target are down");
    }

    @Test
    void failsWhileABrokerAcceptsNoReplica() throws Exception {
        replicateOrders();
        target.stoppingBrokers = 1;

        assertThat(finding("check --topics orders"))
                .startsWith("error: The target cannot create the mirror orders");
        assertThat(passed).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "check, 1, , replication factor 1 and min.insync.replicas=1 instead of the source's 3 and 2",
        "run, 1, , replication factor 1 and min.insync.replicas=1 instead of the source's 3 and 2",
        "run, 3, , replication factor 3 and min.insync.replicas=1 instead of the source's 3 and 2",
        "run, 3, 4, --replication-factor applies only to new mirrors"
    })
    void warnsOfAnExistingMirrorThatIsWeaker(
            String command, int factor, @Nullable Short option, String text) throws Exception {
        replicateOrders();
        ModelCluster.Topic mirror = mirrorOrders(factor);
        replicationFactor = option;
        if (option != null) {
            mirror.configs.put(MIN_ISR, "2");
        }

        assertThat(finding(command + " --topics orders"))
                .contains(
                        "warning: The existing mirror orders has",
                        text,
                        "kafka-reassign-partitions.sh");
        assertThat(passed).isTrue();
    }

    @Test
    void acceptsTheReplicationThatTheOperatorChose() throws Exception {
        replicateOrders();
        mirrorOrders(2).configs.put(MIN_ISR, "1");
        replicationFactor = 2;

        assertThat(findings("run --topics orders")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "NONE, SECURITY_DISABLED, 'The source has ACLs, but the target has no authorizer'",
        "NONE, NONE, The target lacks 1 of the source's 2 ACLs. Copy them with the command 'acls'",
        "NONE, CLUSTER_AUTHORIZATION_FAILED, Cannot read the ACLs of the target",
        "CLUSTER_AUTHORIZATION_FAILED, NONE, Its user needs the permission DESCRIBE on the cluster",
        "CLUSTER_AUTHORIZATION_FAILED, SECURITY_DISABLED, 'may have ACLs, but the target has no authorizer'"
    })
    void warnsOfAclsThatTheTargetMayNotEnforce(ErrorCode inSource, ErrorCode inTarget, String text)
            throws Exception {
        source.aclError = inSource;
        target.aclError = inTarget;
        source.acls.addAll(List.of("User:a", "User:b"));
        target.acls.addAll(List.of("User:a", "User:c"));

        assertThat(findings("check --topics orders")).anyMatch(line -> line.contains(text));
        mirrorOrders(1);
        assertThat(findings("run --topics orders")).anyMatch(line -> line.contains(text));
        assertThat(passed).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"NONE, Set authorizer.class.name", "SECURITY_DISABLED, no ACLs to copy"})
    void aclsSaysWhatAMissingAuthorizerMeans(ErrorCode inSource, String advice) {
        source.aclError = inSource;
        target.aclError = ErrorCode.SECURITY_DISABLED;
        var stream = new PrintStream(new ByteArrayOutputStream(), true, UTF_8);
        var command =
                new AclsCommand(client(source), client(target), new Output(stream, stream, false));

        assertThatThrownBy(() -> command.run(false)).hasMessageContaining(advice);
    }

    @Test
    void isSilentIfNoAclIsMissing() throws Exception {
        source.aclError = ErrorCode.NONE;
        assertThat(findings("check --topics orders")).isEmpty();

        target.aclError = ErrorCode.NONE;
        source.acls.add("User:a");
        target.acls.add("User:a");
        assertThat(findings("check --topics orders")).isEmpty();
    }

    @Test
    void namesEachItemThatMatchesNothing() throws Exception {
        commit("billing", "orders");

        assertThat(findings("check --topics orders,ordres --topics pay.* --groups billing,biling"))
                .satisfiesExactly(
                        line ->
                                assertThat(line)
                                        .contains(
                                                "No topic of the source matches ordres in --topics",
                                                "applies to pay.*"),
                        line ->
                                assertThat(line)
                                        .contains(
                                                "No group of the source matches biling in --groups"));
    }

    @Test
    void warnsIfAllTopicsAreExcluded() throws Exception {
        assertThat(finding("check --topics orders --exclude-topics o.*"))
                .contains("also match --exclude-topics");
    }

    @Test
    void countsTheCopiedGroupsAndNamesThoseLeftBehind() throws Exception {
        source.model.create("other", 0);
        List.of("billing", "forgotten", "retired").forEach(group -> commit(group, "orders"));
        List.of("selected", "unrelated").forEach(group -> commit(group, "other"));
        source.shareGroups.addAll(List.of("queue", "retired-queue"));

        assertThat(
                        lines(
                                "check --topics orders --groups billing,selected,queue --exclude-groups retired.*"))
                .satisfiesExactly(
                        line ->
                                assertThat(line)
                                        .contains("Group forgotten has offsets")
                                        .doesNotContain("applies"),
                        line ->
                                assertThat(line)
                                        .contains("Share group queue is not copied")
                                        .doesNotContain("applies"),
                        line -> assertThat(line).contains("Ready to mirror", "groups: 1,"));
    }

    @Test
    void resumesAlthoughTheGroupsCannotBeListed() throws Exception {
        mirrorOrders(1);
        source.model.accepts = request -> !(request instanceof ListGroupsRequest);

        assertThat(finding("run --topics orders"))
                .startsWith("warning: The check is incomplete. LIST_GROUPS");
        assertThat(passed).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"compact, 60000, 1", "compact, 86400000, 0", "delete, 60000, 0"})
    void warnsOfTombstonesThatMayExpireDuringTheFirstCopy(
            String policy, String retentionMs, int lines) throws Exception {
        orders.configs.put("cleanup.policy", policy);
        orders.configs.put("delete.retention.ms", retentionMs);

        assertThat(findings("check --topics orders"))
                .hasSize(lines)
                .allMatch(line -> line.contains("longer than delete.retention.ms=60000"));
    }

    @ParameterizedTest(name = "Kafka {0}")
    @CsvSource({"2.0, 8, false", "2.1, 10, true"})
    void recognizesReleasesByTheirFetchVersion(String release, short version, boolean isSupported) {
        var fetch =
                new ApiVersionsResponse.ApiVersion().apiKey(ApiKey.FETCH.id()).maxVersion(version);

        assertThat(AccessCheck.isSupported(new ApiVersionsResponse().apiKeys(List.of(fetch))))
                .as(release)
                .isEqualTo(isSupported);
    }

    private void replicateOrders() {
        source.factors.put("orders", 3);
        orders.configs.put(MIN_ISR, "2");
    }

    private ModelCluster.Topic mirrorOrders(int factor) {
        ModelCluster.Topic mirror = target.model.create("orders", 0);
        mirror.configs.put(
                TopicMirror.CONFIG,
                TopicMirror.copying(source.model.id, orders.id, -1, 0, 1).toString());
        target.factors.put("orders", factor);
        return mirror;
    }

    private void commit(String group, String topic) {
        source.model.group(group).put(topic, new Committed(0, "", -1));
    }

    private String finding(String command) throws Exception {
        List<String> findings = findings(command);
        assertThat(findings).hasSize(1);
        return findings.getFirst();
    }

    private List<String> findings(String command) throws Exception {
        return lines(command).stream().filter(line -> !line.startsWith("Ready to mirror")).toList();
    }

    private List<String> lines(String command) throws Exception {
        String factor =
                replicationFactor == null ? "" : " --replication-factor=" + replicationFactor;
        var options =
                new MirrorOptions(
                        MirrorOptions.parser(),
                        ("--source=a --target=b " + command + factor).split(" "));
        var printed = new ByteArrayOutputStream();
        var stream = new PrintStream(printed, true, UTF_8);
        var output = new Output(stream, stream, false);
        passed = new MirrorCheck(client(source), client(target), options, output).run();
        return printed.toString(UTF_8).lines().toList();
    }

    private static BlockingCluster client(AdministeredCluster cluster) {
        return new BlockingCluster(cluster.connectBlocking(), Path.of("client.properties"));
    }
}
