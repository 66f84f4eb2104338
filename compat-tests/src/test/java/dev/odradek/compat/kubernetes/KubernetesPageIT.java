package dev.odradek.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.StockTool;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/// Runs the commands of `docs/operating/kubernetes.md` in a cluster with real kubelets, and causes
/// the faults that the chart must survive. The namespace enforces the restricted profile.
@Tag("long")
class KubernetesPageIT {
    private static final String PREPARE = "Prepare a namespace";
    private static final String INSTALL = "Install";
    private static final String SECURE = "Install with TLS and SCRAM";
    private static final String UPDATE = "Update";
    private static final String SCALE = "Add brokers";
    private static final String SHRINK = "Remove brokers";
    private static final String REPLACE = "Replace a lost volume";

    private static final String UPGRADE = "helm upgrade odradek $chart --reuse-values ";
    private static final String TOPICS =
            "client kafka-topics --bootstrap-server odradek:9092 --describe ";
    private static final String OFFSETS =
            "client kafka-get-offsets --bootstrap-server odradek:9092 --topic load";
    private static final String REASSIGNMENTS =
            "client kafka-reassign-partitions --bootstrap-server odradek:9092 --list";

    private Page page;
    private Kubernetes kubernetes;

    @BeforeEach
    void startCluster(TestInfo test) throws IOException {
        page = Page.read("operating/kubernetes.md").expecting("synced.sh", "prints \"synced\"");
        assertThat(page.headings())
                .containsExactly(PREPARE, INSTALL, SECURE, UPDATE, SCALE, SHRINK, REPLACE);
        kubernetes = Kubernetes.start(test.getTestMethod().orElseThrow().getName());
        follow(PREPARE);
        kubernetes.startClient();
    }

    @AfterEach
    void stopCluster() throws IOException {
        if (kubernetes != null) {
            kubernetes.close();
        }
    }

    @Test
    void combinedNodes() {
        follow(INSTALL);
        assertRacksAreZones("");
        assertConsoleNeedsNoLogin("http");

        Load load = Load.start(kubernetes);
        String pods = podIds();
        follow(UPDATE);
        assertThat(podIds().lines()).doesNotContainAnyElementsOf(pods.lines().toList());
        load.verify("Rolling update of combined nodes");

        addsBrokerWithoutRestarts();
        refillsReplacedVolumes();
        allowsOneEvictionAtATime();
        restartsWholeCluster();
        waitsForMissingBroker();
        removesBrokerWithoutLoss();
        rejectsChangesThatDamageTheCluster();
    }

    @Test
    void securedNodesWithSeparateControllers() {
        kubernetes.run(
                """
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=ca -keyout ca.key -out ca.crt
                issue() {
                  openssl req -newkey rsa:2048 -nodes -subj /CN=odradek -keyout tls.key -out tls.csr
                  openssl x509 -req -in tls.csr -CA ca.crt -CAkey ca.key -out tls.crt -extfile <(echo \\
                    'subjectAltName=DNS:*.odradek-nodes.kafka.svc.cluster.local,DNS:odradek,IP:10.200.0.11,IP:10.200.0.12,IP:10.200.0.13')
                }
                issue
                """);
        follow(SECURE);
        kubernetes.run(
                """
                password=$(kubectl get secret odradek-passwords -o jsonpath={.data.admin} | base64 -d)
                client tee ca.crt <ca.crt
                tee client.properties <<END | client tee client.properties
                security.protocol=SASL_SSL
                ssl.truststore.type=PEM
                ssl.truststore.location=ca.crt
                sasl.mechanism=SCRAM-SHA-512
                sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required username="admin" password="$password";
                END
                """);

        kubernetes.run(
                """
                kubectl patch secret odradek-passwords -p '{"stringData": {"node-2": "$2 x; y=]"}}'
                """);

        Load load = Load.start(kubernetes);
        kubernetes.run(
                UPGRADE
                        + "--set 'rack.source=podLabel,external.type=NodePort,auth.nodeUsers={node,node-2}'");
        awaitRollout("controller");
        awaitRollout("broker");
        load.verify("Rolling update of brokers and controllers at once");
        assertRacksAreZones("--config client.properties");

        servesClientsOutsideKubernetes();
        protectsControllersAndPasswords();
        reloadsRenewedCertificate();
        rejectsUnusableSecrets();
    }

    @Test
    void singleNodeWithTlsOnly() {
        kubernetes.run(
                """
                openssl req -x509 -newkey rsa:2048 -nodes -subj /CN=odradek -keyout tls.key -out tls.crt \\
                  -addext 'subjectAltName=DNS:*.odradek-nodes.kafka.svc.cluster.local'
                kubectl create secret generic tls --from-file=tls.key --from-file=tls.crt --from-file=ca.crt=tls.crt
                helm install odradek $chart --wait --set tls.secretName=tls,rack.source=nodeLabel,rollout.minReadySeconds=0 \\
                  --set brokers.count=1,controllers.count=1,replicationFactor=1,minInsyncReplicas=1,brokers.storage.volumes=2
                """);
        assertThat(
                        kubernetes.output(
                                "outside openssl s_client -tls1_2 -connect %s:9093 || true"
                                        .formatted(address("broker-0"))))
                .contains("Acceptable client certificate CA names", "alert");
        assertConsoleNeedsNoLogin("https");

        kubernetes.run(UPGRADE + "--set rack.label=example.com/rack");
        kubernetes.await("kubectl logs odradek-broker-0 -c rack", "the node has no such label");
        kubernetes.run(UPGRADE + "--set rack.source=podLabel");
        kubernetes.await("kubectl logs odradek-broker-0", "lacks the label in rack.label");

        // A pod that never became ready must not block the update that repairs it.
        kubernetes.run(UPGRADE + "--set rack.source=none");
        awaitRollout("broker");
    }

    private void addsBrokerWithoutRestarts() {
        String pods = podIds();
        // The volumes share the disk of this machine, which may be nearly full.
        kubernetes.output(
                "client kafka-configs --bootstrap-server odradek:9092 --entity-type brokers --entity-default --alter --add-config odradek.balancer.disk.percent=100");
        follow(SCALE);

        assertThat(podIds()).startsWith(pods).hasLineCount(4);
        assertThat(inPod("broker-3", "cat /run/odradek/server.properties").lines())
                .contains("process.roles=broker", "node.id=3");
        kubernetes.await(TOPICS + "| grep -m 1 -E 'Isr: ([0-9]+,)*3\\b'", "Isr");
        kubernetes.await(REASSIGNMENTS, "No partition reassignments found");
    }

    private void removesBrokerWithoutLoss() {
        awaitRollout("broker");
        String before = kubernetes.output(OFFSETS + " 2>/dev/null");
        assertFails(UPGRADE + "--set brokers.count=3", "odradek-check-drained");
        kubernetes.await("kubectl logs job/odradek-check-drained", "Replicas on broker 3");
        follow(SHRINK);

        assertThat(podIds()).hasLineCount(3);
        kubernetes.await(OFFSETS, before);
        assertThat(kubernetes.output(TOPICS + "--under-replicated-partitions 2>/dev/null"))
                .isEmpty();
    }

    private void refillsReplacedVolumes() {
        String directoryId = "grep directory.id /var/lib/odradek/data-0/log/meta.properties";
        // The pattern excludes the logs that the balancer has moved away, which await deletion.
        String size =
                "bash -O extglob -c 'cat /var/lib/odradek/data-0/log/load-+([0-9])/*.log | wc -c'";
        String oldId = inPod("broker-1", directoryId);
        String oldSize = inPod("broker-1", size);
        follow(REPLACE);

        assertThat(inPod("broker-1", directoryId)).isNotEqualTo(oldId);
        assertThat(inPod("broker-1", size)).isEqualTo(oldSize).isNotEqualTo("0");
    }

    private void allowsOneEvictionAtATime() {
        kubernetes.await("kubectl get pdb odradek-broker -o yaml", "disruptionsAllowed: 1");
        String evict =
                """
                echo '{"apiVersion": "policy/v1", "kind": "Eviction", "metadata": {"name": "%s"}}' |
                  kubectl create --raw /api/v1/namespaces/kafka/pods/%<s/eviction -f -\
                """;
        kubernetes.run(evict.formatted("odradek-broker-0"));

        assertFails(evict.formatted("odradek-broker-2"), "disruption budget");
    }

    private void restartsWholeCluster() {
        kubernetes.deletePods("odradek-broker-0");
        awaitRollout("broker");
        String before = kubernetes.output(OFFSETS + " 2>/dev/null");

        kubernetes.deletePods("-l app.kubernetes.io/name=odradek");
        awaitRollout("broker");

        kubernetes.await(OFFSETS, before);
        assertThat(kubernetes.output(TOPICS + "--under-replicated-partitions 2>/dev/null"))
                .isEmpty();
    }

    /// The volumes of broker 0 tie it to its node, so it cannot return while that is cordoned.
    private void waitsForMissingBroker() {
        kubernetes.run(
                """
                node=$(kubectl get pod odradek-broker-0 -o jsonpath={.spec.nodeName})
                kubectl cordon $node
                kubectl delete pod odradek-broker-0
                """);
        kubernetes.run(UPGRADE + "--set rollout.minReadySeconds=0,jvmOptions=-Dx=1");

        kubernetes.await("kubectl logs odradek-broker-3", "until odradek-broker-0 is in sync");
        assertThat(inPod("broker-3", "bash /mnt/shared/config/synced.sh localhost"))
                .isEqualTo("synced");

        kubernetes.run("kubectl uncordon $node");
        kubernetes.await("kubectl get pod odradek-broker-3 -o yaml", "-Dx=1");
    }

    private void rejectsChangesThatDamageTheCluster() {
        assertFails(UPGRADE + "--set controllers.count=1", "cannot change to controllers.count=1");
        assertFails(UPGRADE + "--set tls.secretName=tls", "from PLAINTEXT to SSL");
        assertFails(UPGRADE + "--set brokers.storage.size=200Gi", "--cascade=orphan");
        assertFails(
                "helm template odradek $chart --set controllers.count=1 | kubectl apply --dry-run=server -f -",
                "updates to statefulset spec");

        kubernetes.run("helm uninstall odradek");
        assertFails("helm install odradek $chart --set controllers.count=1", "cannot change");
    }

    /// The cluster's DNS names do not resolve outside, so this needs the advertised node ports.
    private void servesClientsOutsideKubernetes() {
        kubernetes.run(
                """
                outside "$checkout/bin/kafka-console-consumer.sh" --bootstrap-server 10.200.0.11:31090 --command-config client.properties \\
                  --topic load --from-beginning --max-messages $(wc -l <consumer.out) --timeout-ms 120000 >outside.out
                """);

        assertThat(kubernetes.output("sort -n outside.out | cksum"))
                .isEqualTo(kubernetes.output("sort -n consumer.out | cksum"));
    }

    private void protectsControllersAndPasswords() {
        kubernetes.run(
                """
                { grep -v ^sasl client.properties; cat; } <<'END' | client tee node.properties
                sasl.mechanism=PLAIN
                sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="node-2" password="$2 x; y=]";
                END
                """);
        String quorum =
                "client kafka-metadata-quorum --bootstrap-controller"
                        + " odradek-controller-0.odradek-nodes.kafka.svc.cluster.local:9093"
                        + " --command-config %s describe --status";
        kubernetes.run(
                "client bash -c \"sed s/$password/wrong/ client.properties >wrong.properties\"");
        assertFails(quorum.formatted("wrong.properties"), "Authentication failed");
        assertThat(kubernetes.output(quorum.formatted("node.properties"))).contains("9002");

        for (String pod : new String[] {"broker-0", "controller-0"}) {
            String scrape =
                    "outside curl -sS --noproxy '*' --cacert ca.crt --resolve odradek:9404:%s https://odradek:9404/metrics"
                            .formatted(address(pod));
            assertThat(kubernetes.output(scrape)).contains("require authentication");
            assertThat(kubernetes.output(scrape + " -u admin:$password | grep node_info"))
                    .contains("odradek_node_info");
        }

        String visible =
                """
                { kubectl get configmap,statefulset,pod -o yaml; kubectl logs odradek-controller-0;
                  kubectl exec odradek-controller-0 -- cat /run/odradek/server.properties /proc/1/cmdline /proc/1/environ; }\
                """;
        kubernetes.run(
                "node=$(kubectl get secret odradek-passwords -o jsonpath={.data.node} | base64 -d)");
        assertThat(kubernetes.attempt(visible + " | grep -caF -e $password -e $node").output())
                .isEqualToIgnoringWhitespace("0");
    }

    private void reloadsRenewedCertificate() {
        String pods = podIds();
        kubernetes.run(
                """
                issue
                kubectl create secret generic odradek-tls --from-file=tls.crt --from-file=tls.key --from-file=ca.crt \\
                  --dry-run=client -o yaml | kubectl replace -f -
                """);

        String serial = kubernetes.output("openssl x509 -in tls.crt -noout -serial");
        for (String listener :
                new String[] {address("broker-0") + ":9092", address("controller-0") + ":9093"}) {
            kubernetes.await(
                    "outside openssl s_client -connect %s | openssl x509 -noout -serial"
                            .formatted(listener),
                    serial);
        }
        assertThat(podIds()).isEqualTo(pods);
    }

    private void rejectsUnusableSecrets() {
        assertFails(UPGRADE + "--set 'auth.users={admin,shop}'", "no value for the key shop");

        kubernetes.run(
                """
                openssl rsa -traditional -in tls.key -out old.key
                kubectl create secret generic old --from-file=tls.crt --from-file=tls.key=old.key --from-file=ca.crt
                kubectl create secret generic line-break --from-literal={admin,node-2}=a --from-literal=node=$'b\\n'
                """);
        assertFails(UPGRADE + "--set tls.secretName=old", "not in PKCS #8 format");

        kubernetes.run(UPGRADE + "--set auth.secretName=line-break");
        kubernetes.await("kubectl logs odradek-broker-2", "The password of node is empty, or");
    }

    private void assertConsoleNeedsNoLogin(String scheme) {
        kubernetes.run("kubectl port-forward odradek-broker-0 9404 >port-forward.log 2>&1 &");
        kubernetes.await("cat port-forward.log", "Forwarding from 127.0.0.1");
        kubernetes.run(
                "outside curl -sS --fail-with-body --insecure --noproxy '*' %s://127.0.0.1:9404/console/api/topics"
                        .formatted(scheme));
    }

    private void assertRacksAreZones(String options) {
        assertThat(
                        kubernetes.output(
                                "client kafka-cluster list-endpoints --bootstrap-server odradek:9092 "
                                        + options))
                .contains("zone-1", "zone-2", "zone-3");
    }

    private void assertFails(String command, String message) {
        StockTool.Result result = kubernetes.attempt(command);

        assertThat(result.status()).as(result.output()).isNotZero();
        assertThat(result.output()).contains(message);
    }

    private void awaitRollout(String role) {
        kubernetes.run(
                """
                kubectl rollout status statefulset/odradek-%s --timeout=10m
                kubectl wait --for=condition=Ready pod -l app.kubernetes.io/component=%<s --timeout=5m
                """
                        .formatted(role));
    }

    /// Returns a line for each pod, which changes when the pod or its container is replaced.
    private String podIds() {
        return kubernetes.output(
                "kubectl get pod -l app.kubernetes.io/name=odradek --no-headers"
                        + " -o 'custom-columns=ID:.status.containerStatuses[0].containerID'");
    }

    private String address(String pod) {
        return kubernetes.output("kubectl get pod odradek-" + pod + " -o jsonpath={.status.podIP}");
    }

    private String inPod(String pod, String command) {
        return kubernetes.output("kubectl exec odradek-" + pod + " -c odradek -- " + command);
    }

    private void follow(String heading) {
        kubernetes.follow(page.blocks(heading));
    }
}
