package dev.odradek.compat.frameworks;

import static java.util.Objects.requireNonNull;

import dev.odradek.compat.harness.Await;
import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.Clients;
import dev.odradek.compat.harness.JavaProgram;
import dev.odradek.compat.harness.Node;
import dev.odradek.compat.harness.NumberedTopic;
import dev.odradek.compat.mirror.MovedApplication;
import dev.odradek.compat.traffic.CopiedOnce;
import dev.odradek.compat.traffic.StreamsCopy;
import dev.odradek.compat.traffic.Topics;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.StreamsGroupMemberAssignment;
import org.apache.kafka.clients.admin.StreamsGroupMemberDescription;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs Kafka Streams applications with `exactly_once_v2` and a state store, and checks that
/// neither the output nor the stores contain duplicates.
class StreamsIT {
    private static final Node.Kind KIND = Node.Kind.underTest();
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final String COPY = "copy";
    private static final int RECORDS = 30_000;

    /// Short sessions, so that a killed member is detected quickly, and one standby replica per
    /// store.
    private static final Map<String, String> STREAMS_GROUPS =
            Map.of(
                    "group.streams.min.session.timeout.ms", "3000",
                    "group.streams.session.timeout.ms", "3000",
                    "group.streams.min.heartbeat.interval.ms", "500",
                    "group.streams.heartbeat.interval.ms", "500",
                    "group.streams.num.standby.replicas", "1");

    @Tag("long")
    @Test
    void applicationCountsEachRecordOnceAcrossKills() {
        try (Node node = Node.create("streams", Map.of())) {
            CopiedOnce.acrossKills(node, KIND, COPY, name -> launch(node, name, "classic"));
        }
    }

    /// The application restores its store from the mirrored changelog.
    @Tag("long")
    @Test
    void applicationResumesOnMirror() throws IOException {
        MovedApplication.check(
                "streams-mirror",
                COPY,
                node -> launch(node, "application", "classic"),
                application -> application.terminate(TIMEOUT));
    }

    /// The broker assigns each process one active task and a standby of the other's task.
    @Test
    void standbyInStreamsGroupTakesOverFromKilledProcess()
            throws ExecutionException, InterruptedException {
        try (Node node = Node.create("streams-groups", STREAMS_GROUPS)) {
            node.format(KIND).start(KIND);
            var topics = new Topics(node.bootstrap());
            topics.create(CopiedOnce.ORIGINAL, CopiedOnce.PARTITIONS, Map.of());
            topics.create(COPY, CopiedOnce.PARTITIONS, Map.of());
            var original =
                    new NumberedTopic(
                            node.bootstrap(), CopiedOnce.ORIGINAL, CopiedOnce.PARTITIONS, RECORDS);
            try (Child killed = launch(node, "killed", "streams");
                    Child survivor = launch(node, "survivor", "streams")) {
                original.write(0, RECORDS / 3);
                awaitStandbys(node, killed, survivor);
                original.write(RECORDS / 3, RECORDS / 3);
                killed.kill();
                original.write(RECORDS / 3 * 2, RECORDS / 3);

                original.copiedTo(COPY).checkCommitted();
                survivor.terminate(TIMEOUT);
            }
        }
    }

    private static void awaitStandbys(Node node, Child... processes) {
        try (var admin = Clients.of(node.bootstrap()).admin()) {

            Await.within(TIMEOUT)
                    .showing(() -> processes[0].printed() + processes[1].printed())
                    .until(
                            "every member has an active and a standby task",
                            () -> members(admin),
                            members ->
                                    members.size() == processes.length
                                            && members.stream()
                                                    .allMatch(member ->
                                                            hasBoth(member.assignment())));
        }
    }

    private static Collection<StreamsGroupMemberDescription> members(Admin admin)
            throws ExecutionException, InterruptedException {
        try {
            var groups = admin.describeStreamsGroups(List.of(COPY)).describedGroups();
            return requireNonNull(groups.get(COPY)).get().members();
        } catch (ExecutionException e) {
            if (e.getCause() instanceof GroupIdNotFoundException) {
                return List.of();
            }
            throw e;
        }
    }

    private static boolean hasBoth(StreamsGroupMemberAssignment assignment) {
        return assignment.activeTasks().size() == 1 && assignment.standbyTasks().size() == 1;
    }

    private static Child launch(Node node, String name, String groupProtocol) {
        return JavaProgram.start(
                node.directory(),
                name,
                StreamsCopy.class,
                node.bootstrap(),
                CopiedOnce.ORIGINAL,
                COPY,
                Integer.toString(CopiedOnce.PARTITIONS),
                node.directory().resolve("state-of-" + name).toString(),
                groupProtocol);
    }
}
