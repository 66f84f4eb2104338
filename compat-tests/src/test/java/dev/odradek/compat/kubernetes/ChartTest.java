package dev.odradek.compat.kubernetes;

import static dev.odradek.compat.kubernetes.Chart.helm;
import static dev.odradek.compat.kubernetes.Chart.render;
import static dev.odradek.compat.kubernetes.Chart.run;
import static dev.odradek.compat.kubernetes.Chart.succeeded;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Checks what the chart renders without a cluster. `KubernetesPageIT` runs it.
class ChartTest {
    private static final Path VALUES =
            Home.checkout().resolve("compat-tests/src/test/resources/kubernetes");
    private static final String EVERYTHING = "--values=" + VALUES.resolve("everything.yaml");
    private static final String MIRROR =
            "--set=mirror.enabled=true,mirror.secretName=clients,mirror.topics=orders.*";
    private static final String STATEFUL_SETS = "--show-only=templates/statefulsets.yaml";

    @Test
    void passesLint() {
        succeeded(helm("lint", "--strict"));
        succeeded(helm("lint", "--strict", EVERYTHING));
    }

    @Test
    void helm3RendersTheSameObjects() {
        String helm3 = succeeded(run("helm3", "template", EVERYTHING));

        assertThat(helm3).isEqualToIgnoringWhitespace(render(EVERYTHING));
    }

    @Test
    void keysWithoutAValueMeanEmpty() {
        String features =
                "--set=tls.secretName=a,tls.issuerRef.name=a,external.type=NodePort,external.host=a"
                        + ",controllers.separate=true,monitoring.podMonitor.enabled=true";

        assertThat(render("--values=" + VALUES.resolve("empty.yaml"), features))
                .isEqualTo(render(features));
    }

    /// Kubernetes appends 11 characters to a StatefulSet's name to form a label of at most 63.
    @Test
    void acceptsTheLongestNameThatKubernetesCanUse() {
        String name = "a".repeat(63 - 11 - "-controller".length());

        assertThat(render(EVERYTHING, "--set=fullnameOverride=" + name))
                .contains(name + "-controller");
        assertRejected("--name-template=" + name, "set fullnameOverride to at most 41");
    }

    @Test
    void deploysTheVersionOfThisCheckout() throws IOException {
        String pom = Files.readString(Home.checkout().resolve("pom.xml"));

        assertThat(render()).contains("image: \"odradek:" + find("<revision>(.*?)<", pom) + "\"");
    }

    @Test
    void clusterIdIsValidAndDependsOnlyOnNameAndNamespace() {
        String id = clusterId();

        assertThat(Uuid.fromString(id)).hasToString(id);
        assertThat(clusterId(EVERYTHING)).isEqualTo(id);
        assertThat(clusterId("--namespace=other")).isNotEqualTo(id);
        assertThat(clusterId("--set=fullnameOverride=other")).isNotEqualTo(id);
        assertThat(clusterId("--set=clusterId=-L6g3nShT-eMCtK--X86sw"))
                .isEqualTo("-L6g3nShT-eMCtK--X86sw");
    }

    @Test
    void mirrorRunsTheCopierWithItsSecret() {
        assertThat(render()).doesNotContain("kind: Deployment", "odradek-mirror");
        assertThat(render(MIRROR, "--set=mirror.bytesPerSecond=50000000"))
                .contains(
                        "kind: Deployment",
                        "\"--topics=orders.*\"",
                        "--rate=50000000",
                        "workingDir: /etc/odradek/mirror",
                        "secretName: \"clients\"");
        assertRejected(MIRROR + ",mirror.topics=", "needs mirror.topics");
        assertRejected(MIRROR + ",mirror.secretName=", "needs mirror.secretName");
    }

    @Test
    void mirrorTakesListsExclusionsAndAReplicationFactor() {
        assertThat(render(MIRROR))
                .containsIgnoringWhitespaces(
                        "- run - \"--topics=orders.*\" - \"--groups=.*\" - --metrics");
        assertThat(
                        render(
                                "--set=mirror.enabled=true,mirror.secretName=clients,mirror.replicationFactor=2",
                                "--set=mirror.topics={a,b},mirror.excludeTopics=c,mirror.groups={d},mirror.excludeGroups={e,f}"))
                .containsIgnoringWhitespaces(
                        """
                        - run
                        - "--topics=a"
                        - "--topics=b"
                        - "--exclude-topics=c"
                        - "--groups=d"
                        - "--exclude-groups=e"
                        - "--exclude-groups=f"
                        - --replication-factor=2
                        """);
        assertRejected(MIRROR + ",mirror.replicationFactor=-1", "mirror/replicationFactor");
    }

    @Test
    void mirrorRestartsNoNodeAndMayUseTheClientPort() {
        assertThat(render(STATEFUL_SETS, MIRROR)).isEqualTo(render(STATEFUL_SETS));
        assertThat(render("--show-only=templates/networkpolicy.yaml", MIRROR))
                .containsIgnoringWhitespaces(
                        "ports: [{port: 9092}] from: - podSelector: matchLabels: app.kubernetes.io/name: odradek-mirror");
    }

    @Test
    void mirrorPassesLintWithAllOtherFeatures() {
        succeeded(helm("lint", "--strict", EVERYTHING, MIRROR));
    }

    @Test
    void scalingChangesNoPod() {
        assertThat(render(STATEFUL_SETS, EVERYTHING, "--set=brokers.count=100"))
                .isEqualTo(
                        render(STATEFUL_SETS, EVERYTHING, "--set=brokers.count=4")
                                .replace("replicas: 4", "replicas: 100"));
    }

    @Test
    void settingsOfOnePoolRestartOnlyThatPool() {
        List<String> before = findAll("odradek.dev/config: (.*)", render(EVERYTHING));
        List<String> after =
                findAll(
                        "odradek.dev/config: (.*)",
                        render(EVERYTHING, "--set=controllers.settings.a=b"));

        assertThat(after).hasSize(2).startsWith(before.getFirst()).doesNotContain(before.getLast());
    }

    @Test
    void writesSettingsAsProperties() {
        assertThat(render(EVERYTHING))
                .contains(
                        " log.retention.bytes=107374182400\n",
                        " auto.create.topics.enable=false\n",
                        " log.cleaner.min.cleanable.ratio=0.25\n",
                        " ssl.principal.mapping.rules=RULE:^CN=(\\\\w+)$/$1/\n",
                        " super.users=User:node;User:node-2;User:admin;User:j\\u00fcrgen\n",
                        " log.flush.interval.messages=9223372036854775807\n",
                        "PlainLoginModule required username=\"node\" ",
                        " config.providers=passwords,env\n",
                        " log.dirs=/var/lib/odradek/data-0/log,/var/lib/odradek/data-1/log\n");
    }

    @Test
    void balancerIsOffUnlessRequested() {
        assertThat(render("--set=balancer.mode=balance"))
                .contains(" odradek.balancer.mode=balance\n");
        assertThat(render()).doesNotContain("odradek.balancer");
        assertThat(render("--set=balancer.mode=false")).isEqualTo(render());
        assertThat(render("--set=balancer=null")).isEqualTo(render());
    }

    @Test
    void registryIsOffUnlessRequestedAndFollowsTheSecurityOfTheClientPort() {
        String enabled = "--set=registry.enabled=true";

        assertThat(render())
                .doesNotContain("registry", "8081")
                .isEqualTo(render("--set=registry=null"));
        assertThat(render(enabled))
                .contains(
                        " odradek.registry.listener=http://:8081\n",
                        "{name: registry, containerPort: 8081}",
                        "port: 8081, targetPort: registry",
                        "[{port: 9092}, {port: 8081}]");
        assertThat(render(enabled, "--set=tls.secretName=tls"))
                .contains("listener=https://:8081", "odradek.registry.anonymous=true");
        assertThat(render(enabled, "--set=tls.secretName=tls,auth.secretName=users"))
                .doesNotContain("odradek.registry.anonymous");
    }

    @Test
    void exposesEachBrokerUnderItsOwnName() {
        assertThat(render(EVERYTHING))
                .contains("example.com/hostname: \"kafka-3.example.com\"", "- kafka-3.example.com")
                .doesNotContain("kafka-4.example.com", "kafka--1");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "brokers.storage.volumes=2",
                "tls.secretName=a",
                "settings.a=b",
                "settings.token=a"
            })
    void updateRewritesNoConfigurationOfExistingPods(String values) {
        String mounted = find("configMap: \\{name: (.*?)}", render());

        assertThat(render("--set=" + values)).doesNotContain(mounted);
    }

    @Test
    void secretsAppearOnlyInASecret(@TempDir Path directory) throws IOException {
        String settings =
                """
                  delegation.token.secret.key: hunter2
                  listener.name.client.plain.sasl.jaas.config: Module required user_a='hunter2' user_b="${env:B}";
                  odradek.http.console.schema.registry.basic.auth.user.info: a:hunter2
                  odradek.http.console.schema.registry.bearer.auth.token: hunter2
                  odradek.http.console.schema.registry.url: https://a:hunter2@registry.example.com
                  plugin.url: jdbc:postgresql://db.example.com/a?password=hunter2
                  rsm.config.storage.aws.secret.access.key: hunter2
                  rsm.config.storage.azure.connection.string: hunter2
                  rsm.config.storage.gcs.credentials.json: hunter2
                  sasl.oauthbearer.assertion.private.key.passphrase: hunter2
                  sasl.oauthbearer.client.credentials.client.secret: hunter2
                  ssl.key.password: hunter2${
                  ssl.keystore.key: hunter2
                """;
        Path values =
                Files.writeString(
                        directory.resolve("values.yaml"),
                        "jvmOptions: -Djavax.net.ssl.keyStorePassword=hunter2\nsettings:\n"
                                + settings);

        String objects = render("--values=" + values);

        assertThat(objects).doesNotContain("hunter2").contains("$(SECRET_JVM_OPTIONS)");
        assertThat(find("server.properties: (\\w\\S+)", objects))
                .asBase64Decoded()
                .asString(StandardCharsets.UTF_8)
                .isEqualTo(settings.indent(-2).replace(": ", "="));
    }

    @Test
    void certificateSeparatesAddressesFromNames() {
        assertThat(
                        render(
                                EVERYTHING,
                                "--show-only=templates/certificate.yaml",
                                "--set=brokers.count=3,external.host=192.0.2.1{id},tls.extraDnsNames={2001:db8::1,1.example.com}"))
                .contains(
                        "ipAddresses: [\"192.0.2.10\",\"192.0.2.11\",\"192.0.2.12\",\"2001:db8::1\"]",
                        "- 1.example.com")
                .containsOnlyOnce("192.0.2.10");
    }

    @Test
    void configuresEveryLoadBalancer() {
        assertThat(
                        findAll(
                                "(loadBalancerClass: .*\\s+externalTrafficPolicy: Local)",
                                render(EVERYTHING)))
                .hasSize(5);
    }

    @Test
    void ingressRoutesEachHostToItsService() {
        String objects =
                render(
                        "--set=tls.secretName=a,tls.issuerRef.name=a,external.type=ClusterIP,external.host=k{id}",
                        "--set=external.ingress.enabled=true,external.ingress.bootstrapHost=k");

        assertThat(findAll("- host: \"(.*)\"", objects)).containsExactly("k", "k0", "k1", "k2");
        assertThat(findAll("backend: .*-external(.*?),", objects))
                .containsExactly("", "-0", "-1", "-2");
        assertThat(objects).contains("EXTERNAL_PORT, value: \"443\"", "- k\n");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"--set=odradek.openShift=true", "--api-versions=security.openshift.io/v1"})
    void subchartLetsOpenShiftAssignIds(String option, @TempDir Path parent) throws IOException {
        Files.writeString(
                parent.resolve("Chart.yaml"), "{apiVersion: v2, name: parent, version: 1.0.0}");
        Files.createSymbolicLink(
                Files.createDirectory(parent.resolve("charts")).resolve("odradek"),
                Chart.DIRECTORY);
        var command = List.of("env", "helm", "template", parent.toString(), option);

        assertThat(succeeded(Child.run(Home.work(), CondaTools.HELM.require("helm"), command)))
                .contains("runAsNonRoot: true")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup:");
    }

    /// An upgrade with `--reuse-values` lacks the defaults of newer values.
    @Test
    void needsNoValueThatTheFirstReleaseLacks() {
        String external = "--set=external.type=LoadBalancer,external.host=k{id}";
        String missing =
                "--set=openShift=null,scaleDown=null,external.port=null,external.ingress=null"
                        + ",external.advertisedPort=null,external.firstAdvertisedPort=null"
                        + ",external.loadBalancerClass=null,external.externalTrafficPolicy=null";

        assertThat(render(external, missing)).isEqualTo(render(external));
    }

    @Test
    void offersEveryAlert() throws IOException {
        String alerts = Files.readString(Home.checkout().resolve("package/monitoring/alerts.yml"));

        assertThat(findAll("alert: (\\w+)", render(EVERYTHING)))
                .isNotEmpty()
                .isEqualTo(findAll("alert: (\\w+)", alerts));
    }

    @Test
    void onlyTheNodeLookupNeedsClusterPermissions() {
        assertThat(render("--set=rack.source=podLabel"))
                .doesNotContain("ClusterRole", "serviceAccountToken:");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(
            delimiterString = "=>",
            textBlock =
                    """
                    brokers.count=2                          => replicationFactor is 3, but brokers.count is only 2
                    minInsyncReplicas=4                      => minInsyncReplicas is 4
                    controllers.count=5                      => only 3 brokers can host a controller
                    controllers.count=2                      => controllers/count
                    broker.count=4                           => broker
                    balancer.mode=on                         => balancer/mode
                    clusterId=short                          => clusterId
                    fullnameOverride=a.b                     => cannot prefix host names
                    auth.secretName=a                        => requires tls.secretName
                    auth.users={node}                        => in both auth.users and auth.nodeUsers
                    auth.superUsers={User:admin}             => replace User:admin with admin
                    brokers=null                             => missing property 'brokers'
                    tls.issuerRef.name=a                     => requires tls.secretName
                    tls.secretName=a,tls.issuerRef.kind=a    => lacks the name of the issuer
                    extraEnv[0].name=KAFKA_LOG_DIRS          => manages the variable KAFKA_LOG_DIRS
                    extraEnv[0].name=KAFKA_OPTS              => remove it from extraEnv, and set jvmOptions
                    external.type=LoadBalancer               => set external.host
                    external.type=ClusterIP,external.host=a  => needs its own external address
                    external.type=ClusterIP,external.firstAdvertisedPort=1 => has no default host
                    external.advertisedPort=1,external.firstAdvertisedPort=1 => exclude each other
                    external.firstAdvertisedPort=65533       => exceed 65535
                    external.type=NodePort,external.host=a:1 => external/host
                    external.type=NodePort,external.loadBalancerClass=a => requires external.type LoadBalancer
                    external.type=ClusterIP,external.host=a{id},external.externalTrafficPolicy=Local => NodePort or LoadBalancer
                    external.ingress.enabled=true            => routes by the TLS server name
                    settings.listeners=a                     => manages the setting listeners
                    brokers.settings.log\\.dirs=a            => manages the setting log.dirs
                    settings.default\\.replication\\.factor=4 => brokers.count is only 3
                    tls.secretName=a,tls.issuerRef.name=a,external.type=NodePort => set external.host
                    tls.secretName=a,auth.secretName=a,monitoring.podMonitor.enabled=true => set monitoring.podMonitor.user
                    """)
    void rejectsBadValues(String values, String message) {
        assertRejected("--set=" + values, message);
    }

    /// `--set-json` parses numbers as a values file does.
    @Test
    void rejectsNumberThatHelmHasRounded() {
        assertRejected("--set-json=settings.a=9223372036854775807", "put it in quotes");
    }

    private static void assertRejected(String option, String message) {
        Child.Ended ended = helm("template", option);

        assertThat(ended.status()).isNotZero();
        assertThat(ended.err()).contains(message);
    }

    private static String clusterId(String... options) {
        return find("CLUSTER_ID, value: \"(.*)\"", render(options));
    }

    private static String find(String regex, String text) {
        return findAll(regex, text).getFirst();
    }

    private static List<String> findAll(String regex, String text) {
        return Pattern.compile(regex).matcher(text).results().map(each -> each.group(1)).toList();
    }
}
