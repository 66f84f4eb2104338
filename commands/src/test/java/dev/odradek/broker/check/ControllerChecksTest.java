package dev.odradek.broker.check;

import static dev.odradek.broker.RunningNode.CLUSTER_ID;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.disk.HandleCache;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.RunningNode;
import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.NodeEnvironment;
import dev.odradek.broker.net.listener.BindFailedException;
import dev.odradek.broker.plugin.Plugins;
import dev.odradek.broker.storage.NodeDirectories;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.MetadataVersion;
import dev.odradek.raft.core.QuorumEndpoint;
import dev.odradek.raft.core.VoterNode;
import dev.odradek.raft.core.VoterSet;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/// Runs [QuorumCheck] and [RegistrationCheck] for a new broker, with a controller in this process.
class ControllerChecksTest {
    private static final String HOST = "127.0.0.1";
    private static final String UNSTABLE = "unstable.feature.versions.enable";

    @TempDir Path root;

    @Test
    void findsLeaderThatAdvertisesAnUnreachableAddress() throws Exception {
        // The socket reserves a port on which nothing listens.
        try (var reserved = new Socket();
                var controller = new RunningNode(root)) {
            reserved.bind(new InetSocketAddress(HOST, 0));
            String advertised = HOST + ":" + reserved.getLocalPort();
            controller
                    .with("controller.quorum.voters", "1@" + advertised)
                    .with(
                            "advertised.listeners",
                            "PLAINTEXT://" + HOST + ":0,CONTROLLER://" + advertised)
                    .format()
                    .start();
            BrokerConfig config = broker(controller).config();

            List<String> problems =
                    problems(
                            config,
                            (probe, findings) -> {
                                var check =
                                        new QuorumCheck(config, CLUSTER_ID, VoterSet.EMPTY, probe);
                                assertThat(check.run(false, findings)).isNull();
                            });

            assertThat(problems).hasSize(2);
            assertThat(problems.getFirst()).contains(advertised + " accepts no connections");
            assertThat(problems.getLast())
                    .contains("node 1, was not found at " + advertised, "advertised.listeners");
        }
    }

    @Test
    void doesNotContactOwnAddressInAnotherSpelling() throws Exception {
        try (var controller = new RunningNode(root)) {
            controller.format().start();
            int port = controller.port("CONTROLLER");
            BrokerConfig config =
                    controller
                            .with("controller.quorum.bootstrap.servers", "[::ffff:7f00:1]:" + port)
                            .config();
            var own = new QuorumEndpoint("CONTROLLER", HOST, port);
            var voters = new VoterSet(List.of(VoterNode.ofStatic(config.nodeId(), own)));

            var _ =
                    problems(
                            config,
                            (probe, findings) -> {
                                var check = new QuorumCheck(config, CLUSTER_ID, voters, probe);
                                assertThat(check.run(false, findings)).isNull();
                            });
        }
    }

    @Test
    void findsFeatureLevelThatTheBrokerDoesNotSupport() throws Exception {
        MetadataVersion version = MetadataVersion.LATEST_TESTING;
        try (var controller = new RunningNode(root).with(UNSTABLE, "true")) {
            controller.format("--release-version", version.release()).start();
            RunningNode broker = broker(controller);

            assertThat(registrationProblems(broker.with(UNSTABLE, "true"), controller)).isEmpty();
            assertThat(registrationProblems(broker.with(UNSTABLE, "false"), controller))
                    .singleElement()
                    .asString()
                    .contains("uses metadata.version=" + version.level(), "kafka-features.sh");
        }
    }

    private RunningNode broker(RunningNode controller) {
        return controller
                .secondBroker(root.resolve("broker"))
                .with("controller.quorum.bootstrap.servers", address(controller).toString());
    }

    private static PeerAddress address(RunningNode controller) {
        return new PeerAddress(HOST, controller.port("CONTROLLER"));
    }

    private static List<String> registrationProblems(RunningNode broker, RunningNode controller)
            throws BindFailedException {
        BrokerConfig config = broker.config();
        var directories = new NodeDirectories(Map.of(), List.of(), Map.of());
        return problems(
                config,
                (probe, findings) ->
                        new RegistrationCheck(
                                        config, directories, ClusterImage.EMPTY, probe, findings)
                                .run(address(controller), false));
    }

    private static List<String> problems(BrokerConfig config, BiConsumer<PeerProbe, Findings> check)
            throws BindFailedException {
        Clock clock = Clock.system();
        var tasks = new ThreadTasks(clock, (_, _) -> {});
        var environment =
                new NodeEnvironment(
                        clock, tasks, new HandleCache(new RealDisk(), 10), new Random(1));
        var found = new ArrayList<Finding>();
        try (var plugins = new Plugins();
                var probe = new PeerProbe(config, CLUSTER_ID, environment, plugins, List.of())) {
            check.accept(probe, new Findings(found::add));
        }
        return found.stream()
                .filter(each -> each.kind() == Finding.Kind.PROBLEM)
                .map(Finding::message)
                .toList();
    }
}
