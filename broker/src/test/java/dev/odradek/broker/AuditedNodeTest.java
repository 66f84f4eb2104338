package dev.odradek.broker;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.broker.peer.ChannelNames;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.Api;
import dev.odradek.wire.ApiKey;
import dev.odradek.wire.codec.Message;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.MetadataRequest;
import java.io.IOException;
import java.lang.reflect.Field;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.logging.Level;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.CreateTopicsOptions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.ScramCredentialInfo;
import org.apache.kafka.clients.admin.ScramMechanism;
import org.apache.kafka.clients.admin.UserScramCredentialUpsertion;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.ElectionType;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.acl.AccessControlEntry;
import org.apache.kafka.common.acl.AclBinding;
import org.apache.kafka.common.acl.AclBindingFilter;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.acl.AclPermissionType;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.resource.PatternType;
import org.apache.kafka.common.resource.ResourcePattern;
import org.apache.kafka.common.resource.ResourceType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Tests the audit log on whole nodes.
class AuditedNodeTest {
    private static final String LOGGER = "dev.odradek.broker.audit.RequestAuditLog";
    private static final String SECRET = "made-up";
    private static final String SUPER_USER = "User:ANONYMOUS";

    /// The names of the APIs that must be audited, including future ones.
    private static final String CHANGES =
            "(?!ALTER_PARTITION$|ADD_.*_TXN|UPDATE_RAFT_VOTER|.*_SHARE_GROUP_STATE)"
                    + "((INCREMENTAL_)?ALTER|CREATE|DELETE|ADD|REMOVE|UPDATE|RENEW|EXPIRE|ELECT|UNREGISTER)_.*"
                    + "|OFFSET_(COMMIT|DELETE)|WRITE_TXN_MARKERS";

    private final CapturedLog log = new CapturedLog(LOGGER, Level.INFO);
    private Path root;
    private RunningNode node;

    @BeforeEach
    void configure(@TempDir Path directory) {
        root = directory;
        node =
                NodeConsoleTest.secured(new RunningNode(root.resolve("1")))
                        .with("delegation.token.secret.key", "key");
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
        log.close();
    }

    /// Stops the node, which writes all queued lines.
    private List<String> allLines() throws IOException {
        node.stop();
        return log.lines();
    }

    private Admin admin(String user) {
        return Admin.create(
                Map.of(
                        "bootstrap.servers",
                        "127.0.0.1:" + node.port("LOGIN"),
                        "client.id",
                        "tool",
                        "security.protocol",
                        "SASL_PLAINTEXT",
                        "sasl.mechanism",
                        "PLAIN",
                        "sasl.jaas.config",
                        "org.apache.kafka.common.security.plain.PlainLoginModule required username=\"%1$s\" password=\"%1$s-secret\";"
                                .formatted(user)));
    }

    /// UNKNOWN_SERVER_ERROR would mean that a change was not found in the response.
    @ParameterizedTest
    @ValueSource(strings = {SUPER_USER, "User:other"})
    void logsEveryVersionOfEveryChangeOnce(String superUser) throws Exception {
        node.with("super.users", superUser).format().start();
        var sample =
                new SampleRequest()
                        .with(-1, "generation_id_or_member_epoch")
                        .with("127.0.0.1", "host")
                        .with(
                                PatternType.LITERAL.code(),
                                "resource_pattern_type",
                                "pattern_type_filter")
                        .with(ConfigResource.Type.TOPIC.code(), "resource_type")
                        .with(
                                ByteBuffer.wrap(SECRET.getBytes(UTF_8)),
                                "salt",
                                "salted_password",
                                "hmac");
        var expected = new ArrayList<String>();
        for (Field field : Apis.class.getFields()) {
            if (field.get(null) instanceof Api<?, ?> api && api.key().name().matches(CHANGES)) {
                // Version 0 of OffsetCommit is for ZooKeeper, and never reaches a handler.
                int lowest = api.key() == ApiKey.OFFSET_COMMIT ? 1 : api.lowestLegacyVersion();
                for (int version = lowest; version <= api.highestVersion(); version++) {
                    call(api, (short) version, sample);
                    expected.add("Request " + api.key() + " by " + SUPER_USER + " from 127.0.0.1");
                }
            }
        }

        assertThat(allLines())
                .noneMatch(line -> line.contains("UNKNOWN_SERVER_ERROR") || line.contains(SECRET))
                .noneMatch(line ->
                        line.contains(Base64.getEncoder().encodeToString(SECRET.getBytes(UTF_8))))
                .map(line -> line.substring(0, line.indexOf(" (client ID")))
                .containsExactlyElementsOf(expected)
                .hasSizeGreaterThan(70);
    }

    private <Q extends Message> void call(Api<Q, ?> api, short version, SampleRequest sample)
            throws IOException {
        node.call(api, version, sample.build(api, (short) Math.max(version, api.lowestVersion())));
    }

    @Test
    void logsChangesOfAdminClientWithoutSecrets() throws Exception {
        node.format().start();
        var partition = new TopicPartition("t", 0);
        var acl =
                new AclBinding(
                        new ResourcePattern(ResourceType.TOPIC, "t", PatternType.PREFIXED),
                        new AccessControlEntry(
                                "User:eve", "*", AclOperation.DELETE, AclPermissionType.ALLOW));
        try (Admin alice = admin("alice");
                Admin eve = admin("eve")) {
            var topic = new NewTopic("t", Optional.empty(), Optional.empty());
            alice.createTopics(List.of(topic), new CreateTopicsOptions().validateOnly(true))
                    .all()
                    .get();
            alice.createTopics(List.of(topic.configs(Map.of("retention.ms", "7")))).all().get();
            alice.alterConsumerGroupOffsets(
                            "g", Map.of(partition, new OffsetAndMetadata(3, SECRET)))
                    .all()
                    .get();
            alice.electLeaders(ElectionType.PREFERRED, null).all().get();
            node.alterConfig(
                    ConfigResource.Type.BROKER,
                    "1",
                    "listener.name.login.ssl.key.password",
                    SECRET);
            var scram = new ScramCredentialInfo(ScramMechanism.SCRAM_SHA_256, 4096);
            alice.alterUserScramCredentials(
                            List.of(new UserScramCredentialUpsertion("bob", scram, SECRET)))
                    .all()
                    .get();
            var bob = new ClientQuotaEntity(Map.of("user", "bob", "client-id", "app"));
            var rate = new ClientQuotaAlteration.Op("producer_byte_rate", 1024.0);
            alice.alterClientQuotas(List.of(new ClientQuotaAlteration(bob, List.of(rate))))
                    .all()
                    .get();
            var token = alice.createDelegationToken().delegationToken().get();
            alice.expireDelegationToken(token.hmac()).expiryTimestamp().get();
            alice.createAcls(List.of(acl)).all().get();
            var deleted = eve.deleteTopics(List.of("other", "t")).topicNameValues();
            Objects.requireNonNull(deleted.get("t")).get();
            alice.deleteAcls(List.of(AclBindingFilter.ANY)).all().get();

            String fingerprint =
                    HexFormat.of()
                            .formatHex(
                                    MessageDigest.getInstance("SHA-256").digest(token.hmac()),
                                    0,
                                    6);
            String aclText =
                    "{'resourceType':'TOPIC','name':'t','pattern':'PREFIXED','principal':'User:eve','host':'*','operation':'DELETE','permission':'ALLOW'}";
            assertThat(String.join("\n", allLines()).replace('"', '\''))
                    .doesNotContain(SECRET, token.hmacAsBase64String())
                    .containsOnlyOnce("CREATE_TOPICS")
                    .containsSubsequence(
                            "CREATE_TOPICS by User:alice from 127.0.0.1 (client ID 'tool') succeeded: [{'topic':'t','partitions':1,'replicationFactor':1,'configs':{'retention.ms':'7'}}]",
                            "succeeded: [{'group':'g','topic':'t','partition':0,'offset':3}]",
                            "succeeded: [{'topic':null,'election':'PREFERRED'}]",
                            "'config':'listener.name.login.ssl.key.password','value':'[hidden]'}]",
                            "succeeded: [{'user':'bob','mechanism':'SCRAM-SHA-256','operation':'SET','iterations':4096}]",
                            "succeeded: [{'entity':{'client-id':'app','user':'bob'},'quota':'producer_byte_rate','value':1024.0}]",
                            "'fingerprint':'"
                                    + fingerprint
                                    + "','tokenId':'"
                                    + token.tokenInfo().tokenId(),
                            "succeeded: [{'fingerprint':'" + fingerprint,
                            "succeeded: [" + aclText + "]",
                            "DELETE_ACLS",
                            "}}," + aclText + "]")
                    .contains(
                            "User:eve from 127.0.0.1 (client ID 'tool') succeeded: [{'topic':'t'}]",
                            "failed with TOPIC_AUTHORIZATION_FAILED: [{'topic':'other'}]");
        }
    }

    @Test
    void brokerAndControllerEachLogForwardedRequest() throws Exception {
        node.format().start();
        try (RunningNode broker = node.secondBroker(root.resolve("2")).format().start()) {
            broker.createTopic("t", 1, Map.of());
        }

        assertThat(allLines())
                .hasSize(2)
                .allMatch(line -> line.contains("CREATE_TOPICS") && line.contains("succeeded"))
                .filteredOn(line -> line.contains(", forwarded by User:ANONYMOUS from 127.0.0.1)"))
                .hasSize(1);
    }

    @Test
    void namesClientThatCausedAutomaticCreation() throws Exception {
        node.format().start();
        var request = new MetadataRequest().allowAutoTopicCreation(true);
        request.topics(
                new ArrayList<>(List.of(new MetadataRequest.MetadataRequestTopic().name("typo"))));

        node.call(Apis.METADATA, 12, request);
        RunningCluster.await("the line", () -> !log.lines().isEmpty());

        assertThat(allLines())
                .singleElement()
                .asString()
                .startsWith("Automatic topic creation by User:ANONYMOUS from 127.0.0.1 (client ID")
                .endsWith(
                        "succeeded: [{\"topic\":\"typo\",\"partitions\":1,\"replicationFactor\":1}]");
    }

    @Test
    void leavesConsoleActionsToConsoleButDoesNotTrustItsClientId() throws Exception {
        ConsoleBrowser browser = ConsoleBrowser.of(node);
        node.format().start();
        browser.awaitOpen().logIn("alice", "alice-secret");

        assertThat(browser.post("topics/create", "{'name':'t','partitions':1}").status())
                .isEqualTo(200);
        try (Admin admin =
                Admin.create(
                        Map.of(
                                "bootstrap.servers",
                                "127.0.0.1:" + node.port("PLAINTEXT"),
                                "client.id",
                                ChannelNames.LOCAL_CONSOLE_CLIENT_ID))) {
            admin.deleteTopics(List.of("t")).all().get();
        }

        assertThat(allLines()).singleElement().asString().contains("DELETE_TOPICS");
    }

    @Test
    void logsRequestThatSilencesLog() throws Exception {
        node.format().start();

        node.alterConfig(ConfigResource.Type.BROKER_LOGGER, "1", LOGGER, "ERROR");

        assertThat(allLines())
                .singleElement()
                .asString()
                .contains(" started: ", "\"value\":\"ERROR\"");
    }

    @Test
    void logsNothingWhenTurnedOff() throws Exception {
        node.with("odradek.audit.log.enable", "false").format().start();

        node.createTopic("t", 1, Map.of());

        assertThat(allLines()).isEmpty();
    }
}
