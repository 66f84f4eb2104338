package dev.odradek.compat.cluster;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.ClusterTranscript;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.RoundTrip;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.harness.Transcript;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/// Runs controllers and a broker in separate processes, with each way of configuring the voters.
/// The quorum's description matches Apache Kafka's transcripts in `quorum-transcripts/`, and the
/// quorum survives the loss of its leader.
class RolesApartIT {
    private static final int CONTROLLERS = 3;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Test
    @Timeout(300)
    void joiningControllersServeABroker() throws IOException {
        serveBrokerAndLoseLeader(Shape.Voters.JOINING);
    }

    @Tag("long")
    @ParameterizedTest
    @EnumSource(names = {"STATIC", "DYNAMIC"})
    @Timeout(300)
    void initialControllersServeABroker(Shape.Voters voters) throws IOException {
        serveBrokerAndLoseLeader(voters);
    }

    private static void serveBrokerAndLoseLeader(Shape.Voters voters) throws IOException {
        String name = voters.name().toLowerCase(Locale.ROOT);
        Shape shape = Shape.apart(CONTROLLERS, 1).with(voters);
        try (var cluster = Cluster.create("roles-apart-" + name, shape, Map.of())) {
            cluster.of(Node.Kind.underTest()).format().start();
            var topics = new Topics(cluster.bootstrap());
            awaitVoters(cluster, topics);
            topics.create("before", 1, Map.of());
            RoundTrip.check(cluster.bootstrap(), "before", List.of("one"));
            ClusterTranscript.of(cluster).replay(transcript(voters));

            cluster.member(topics.activeController()).kill();
            topics.create("after", 1, Map.of());
            RoundTrip.check(cluster.bootstrap(), "after", List.of("one"));
        }
    }

    /// Voters that joined later are described like the initial voters of a dynamic quorum.
    private static Path transcript(Shape.Voters voters) {
        String file = voters == Shape.Voters.STATIC ? "static.txt" : "dynamic.txt";
        return Transcript.folder("quorum-transcripts").resolve(file);
    }

    private static void awaitVoters(Cluster cluster, Topics topics) {
        Await.within(TIMEOUT)
                .showing(cluster::printed)
                .until("all controllers are voters", () -> topics.voters().size() >= CONTROLLERS);
    }
}
