package dev.odradek.broker.plugin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.file.ServerProperties;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.peer.PeerAuthenticator;
import dev.odradek.broker.security.sasl.CustomSasl;
import dev.odradek.broker.security.sasl.mechanism.ClientMechanism;
import dev.odradek.broker.security.sasl.mechanism.ServerExchange;
import dev.odradek.controller.spi.ApiError;
import dev.odradek.controller.spi.ConfigPolicy;
import dev.odradek.controller.spi.TopicPolicy;
import dev.odradek.controller.spi.TopicPolicy.NewTopic;
import dev.odradek.metadata.ConfigResource;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.Principal;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.example.UserClasses;
import org.example.UserMechanism;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PluginsTest {
    private static final String TOPIC_POLICY = "create.topic.policy.class.name";
    private static final String CONFIG_POLICY = "alter.config.policy.class.name";

    private final Plugins plugins = new Plugins();

    @TempDir Path dir;

    @AfterEach
    void close() {
        plugins.close();
        // If the provider stayed first in the list, later TLS tests would use the JDK's engine.
        Security.removeProvider(new UserMechanism().getProvider().getName());
    }

    private static BrokerConfig with(String setting, Class<?> named) {
        return with(setting, named.getName());
    }

    private static BrokerConfig with(String setting, String named) {
        return with(Map.of(setting, named));
    }

    private static BrokerConfig with(Map<String, String> more) {
        Map<String, String> all = new HashMap<>(more);
        all.putAll(
                Map.of(
                        "process.roles",
                        "broker,controller",
                        "node.id",
                        "1",
                        "controller.quorum.voters",
                        "1@localhost:9093",
                        "listeners",
                        "PLAINTEXT://localhost:9092,CONTROLLER://localhost:9093",
                        "controller.listener.names",
                        "CONTROLLER",
                        "my.words",
                        "Told so:"));
        return BrokerConfig.of(all);
    }

    @Test
    void usesNoOpPoliciesWhenNoneIsConfigured() {
        BrokerConfig config = with("log.dirs", "/tmp/x");

        assertThat(plugins.topicPolicy(config)).isSameAs(TopicPolicy.NONE);
        assertThat(plugins.configPolicy(config)).isSameAs(ConfigPolicy.NONE);
    }

    @Test
    void topicPolicyReceivesSettingsAndKafkaRequestMetadata() {
        TopicPolicy policy =
                plugins.topicPolicy(with(TOPIC_POLICY, UserClasses.RefusesTopics.class));

        assertThat(policy.check(new NewTopic("t", 3, (short) 2, Map.of(), Map.of("k", "v"))))
                .isEqualTo(
                        new ApiError(
                                ErrorCode.POLICY_VIOLATION,
                                "Told so: CreateTopicPolicy.RequestMetadata(topic=t,"
                                        + " numPartitions=3, replicationFactor=2,"
                                        + " replicasAssignments=null, configs={k=v})"));
        assertThat(
                        policy.check(
                                        new NewTopic(
                                                "t",
                                                1,
                                                (short) 2,
                                                Map.of(0, List.of(2, 1)),
                                                Map.of()))
                                .message())
                .contains("numPartitions=null, replicationFactor=null")
                .contains("replicasAssignments={0=[2, 1]}");
    }

    @Test
    void configPolicyReceivesNullForDeletedConfig() {
        ConfigPolicy policy =
                plugins.configPolicy(with(CONFIG_POLICY, UserClasses.RefusesConfigs.class));
        Map<String, Optional<String>> changes = Map.of("retention.ms", Optional.empty());

        assertThat(policy.check(ConfigResource.topic("t"), changes))
                .isEqualTo(
                        new ApiError(
                                ErrorCode.POLICY_VIOLATION,
                                "AlterConfigPolicy.RequestMetadata(resource="
                                        + "ConfigResource(type=TOPIC, name='t'),"
                                        + " configs={retention.ms=null})"));
        assertThat(policy.check(ConfigResource.topic("invalid"), changes))
                .isEqualTo(new ApiError(ErrorCode.INVALID_CONFIG, "not so"));
    }

    @Test
    void policyExceptionReturnsUnknownServerErrorWithoutMessage() {
        TopicPolicy policy =
                plugins.topicPolicy(with(TOPIC_POLICY, UserClasses.RefusesTopics.class));

        assertThat(policy.check(new NewTopic("bug", 1, (short) 1, Map.of(), Map.of())))
                .isEqualTo(new ApiError(ErrorCode.UNKNOWN_SERVER_ERROR, null));
    }

    @Test
    void closesPluginsOnShutdown() {
        System.clearProperty(UserClasses.CLOSED);
        var _ = plugins.topicPolicy(with(TOPIC_POLICY, UserClasses.RefusesTopics.class));

        plugins.close();

        assertThat(System.getProperty(UserClasses.CLOSED)).isEqualTo("RefusesTopics");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    com.example.Nowhere                   | the class was not found; add its jar to CLASSPATH
                    org.example.UserClasses$Echo          | must implement org.apache.kafka.server.policy.CreateTopicPolicy
                    org.example.UserClasses$WithoutConstructor | must be public and not abstract, with a public no-argument constructor
                    org.example.UserClasses$FailsAtOnce   | its constructor failed: java.lang.IllegalStateException: not today, at org.example
                    org.example.UserClasses$MissesASetting | its configure() failed: org.apache.kafka.common.config.ConfigException: my.url is missing
                    """)
    void rejectsUnusablePolicyClass(String named, String problem) {
        assertThatThrownBy(() -> plugins.topicPolicy(with(TOPIC_POLICY, named)))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(
                        "Invalid value " + named + " for configuration " + TOPIC_POLICY + ": ")
                .hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    authorizer.class.name       | com.example.Nowhere          | the class was not found; add its jar to CLASSPATH
                    authorizer.class.name       | org.example.UserClasses$Echo | must implement org.apache.kafka.server.authorizer.Authorizer
                    principal.builder.class     | com.example.Nowhere          | CLASSPATH
                    principal.builder.class     | org.example.UserClasses$Echo | must implement org.apache.kafka.common.security.auth.KafkaPrincipalBuilder
                    client.quota.callback.class | org.example.UserClasses$Echo | must implement org.apache.kafka.server.quota.ClientQuotaCallback
                    security.providers          | org.example.UserClasses$Echo | must implement org.apache.kafka.common.security.auth.SecurityProviderCreator
                    """)
    void rejectsUnusableSecurityClass(String setting, String named, String problem) {
        BrokerConfig config = with(setting, named);

        assertThatThrownBy(
                        () -> {
                            switch (setting) {
                                case "authorizer.class.name" ->
                                        plugins.authorizer(config, ListenerRole.BROKER);
                                case "principal.builder.class" ->
                                        plugins.principalBuilder(config, "PLAINTEXT");
                                case "client.quota.callback.class" ->
                                        plugins.quotas(config, "cluster");
                                default -> plugins.addSecurityProviders(config);
                            }
                        })
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(
                        "Invalid value " + named + " for configuration " + setting + ": ")
                .hasMessageContaining(problem);
    }

    @Test
    void missingCallbackHandlerErrorNamesSetting() {
        String setting = "listener.name.plaintext.plain.sasl.server.callback.handler.class";
        BrokerConfig config = with(setting, "com.example.Nowhere");

        assertThatThrownBy(() -> plugins.sasl(config).server("PLAINTEXT", "PLAIN"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageContaining("com.example.Nowhere")
                .hasMessageContaining("sasl.server.callback.handler.class")
                .hasMessageContaining("CLASSPATH");
    }

    @Test
    void customMechanismWorksAsClientAndServer() {
        BrokerConfig config =
                with(
                        Map.of(
                                "security.providers",
                                UserMechanism.class.getName(),
                                "listener.name.plaintext.word.sasl.jaas.config",
                                UserMechanism.Module.class.getName() + " required;"));
        plugins.addSecurityProviders(config);
        // Checked before the login, in which Kafka's classes install the providers too.
        assertThat(Security.getProviders("SaslServerFactory.WORD")).hasSize(1);
        CustomSasl sasl = plugins.sasl(config);
        ServerExchange server = sasl.server("PLAINTEXT", "WORD").begin();
        ClientMechanism.Exchange client = sasl.client("PLAINTEXT", "WORD").begin("localhost");

        var sent = (PeerAuthenticator.Step.Send) client.next(new byte[0]);
        var accepted = (ServerExchange.Accepted) server.next(sent.token());
        assertThat(accepted.principal()).isEqualTo(new Principal("User", "somebody"));
        assertThat(client.next(new byte[0])).isInstanceOf(PeerAuthenticator.Step.Done.class);

        assertThat(sasl.server("PLAINTEXT", "WORD").begin().next(new byte[0]))
                .isInstanceOfSatisfying(
                        ServerExchange.Rejected.class,
                        rejected -> {
                            assertThat(rejected.errorMessage()).isNull();
                            assertThat(rejected.reason()).contains("not a word");
                        });
    }

    @Test
    void explainsHowToGetMissingKafkaJars() {
        var named = new PluginClass(TOPIC_POLICY, "com.example.Policy");
        var loader = new PluginLoader(List.of());

        assertThatThrownBy(() -> loader.adapters(named))
                .hasMessage(
                        "create.topic.policy.class.name=com.example.Policy needs Apache Kafka's"
                                + " jars, which have not been downloaded yet: run"
                                + " bin/kafka-topics.sh --version once, then restart");
    }

    private Map<String, String> read(String text) throws IOException {
        Path file =
                Files.writeString(
                        dir.resolve("p"),
                        "config.providers=e\nconfig.providers.e.class="
                                + UserClasses.Echo.class.getName()
                                + "\nconfig.providers.e.param.before=<\n"
                                + text);
        return ServerProperties.read(file, List.of(), Map.of(), plugins::valueSource);
    }

    @Test
    void customConfigProviderResolvesVariablesAndIsClosed() throws IOException {
        System.clearProperty(UserClasses.CLOSED);

        assertThat(read("a=${e:p:k} ${e:l}\nb=${e:p:unknown}"))
                .containsEntry("a", "<p/k </l")
                .containsEntry("b", "${e:p:unknown}");
        assertThat(System.getProperty(UserClasses.CLOSED)).isEqualTo("Echo");
    }

    @Test
    void configProviderErrorNamesKeyAndPath() {
        assertThatThrownBy(() -> read("a=${e:broken:k}"))
                .isInstanceOf(InvalidSettingException.class)
                .hasMessageStartingWith(
                        "config.providers.e.class=org.example.UserClasses$Echo failed to"
                                + " resolve k from broken: java.lang.IllegalStateException: out"
                                + " of order, at ");
    }
}
