package dev.odradek.broker.balancer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.odradek.balance.DirectoryLoad;
import dev.odradek.balance.Goal;
import dev.odradek.balance.Move;
import dev.odradek.base.json.Json;
import dev.odradek.broker.balancer.BalancerReport.UnavailableException;
import dev.odradek.broker.forward.FakeController;
import dev.odradek.broker.metadata.TestCluster;
import dev.odradek.controller.balance.BalancerStatus;
import dev.odradek.controller.balance.fence.EarlyFenceCounts;
import dev.odradek.controller.balance.slow.SlownessStatus;
import dev.odradek.controller.spi.ControllerContext;
import dev.odradek.metadata.BalancerMode;
import dev.odradek.metadata.BalancerSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.PartitionId;
import dev.odradek.wire.codec.MessageReader;
import dev.odradek.wire.codec.Uuid;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListPartitionReassignmentsRequest;
import dev.odradek.wire.message.ListPartitionReassignmentsResponse;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.junit.jupiter.api.Test;

class BalancerReporterTest {
    private static final Uuid ORDERS = new Uuid(1, 1);
    private static final Uuid FIRST_DISK = new Uuid(2, 1);
    private static final Uuid SECOND_DISK = new Uuid(2, 2);
    private static final int EPOCH = 3;

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ClusterImage image =
            new TestCluster()
                    .topic("orders", ORDERS)
                    .partition(ORDERS, 0, 1, List.of(1, 2))
                    .partition(ORDERS, 1, 2, List.of(2, 1))
                    .view()
                    .image();
    private final List<Move> planned = new ArrayList<>();
    private final List<ListPartitionReassignmentsResponse> responses = new ArrayList<>();
    private boolean isActive = true;
    private ErrorCode controllerError = ErrorCode.NONE;
    private final BalancerReporter reporter =
            new BalancerReporter(
                    new FakeController(() -> controllerError, Runnable::run),
                    7,
                    this::status,
                    () -> image,
                    tasks.pool("reports", 1),
                    clock);

    @Test
    void exportsReplicaAndDirectoryMovesForKafkasTool() throws UnavailableException {
        var replicas = new Move.Replicas(List.of(1, 2), List.of(3, 2));
        planned.add(move(0, EPOCH, replicas));
        planned.add(move(1, EPOCH, new Move.Directory(1, FIRST_DISK, SECOND_DISK)));

        assertThat(read(BalancerReport.PLAN))
                .isEqualTo(
                        """
                        {"version":1,
                         "partitions":[
                          {"topic":"orders","partition":0,"replicas":[3,2],"log_dirs":["any","any"]},
                          {"topic":"orders","partition":1,"replicas":[2,1],"log_dirs":["any","/b"]}]}
                        """);
    }

    @Test
    void exportsNoMoveOfAPartitionThatHasChangedOrIsDeleted() throws UnavailableException {
        var replicas = new Move.Replicas(List.of(1, 2), List.of(3, 2));
        planned.add(move(0, EPOCH - 1, replicas));
        planned.add(move(2, EPOCH, replicas));

        assertThat(Json.object(read(BalancerReport.PLAN))).containsEntry("partitions", List.of());
    }

    @Test
    void listsOnlyTheFirstMovesButCountsAll() throws UnavailableException {
        Move move = move(1, EPOCH, new Move.Directory(1, FIRST_DISK, SECOND_DISK));
        planned.addAll(Collections.nCopies(StatusJson.MOVES_MAX + 1, move));

        Map<String, Object> status = Json.object(read(BalancerReport.STATUS));

        assertThat(status)
                .containsEntry("controller", 7L)
                .containsEntry("plannedMoves", (long) planned.size())
                .containsEntry("remainingBytes", move.bytes() * planned.size());
        assertThat((List<?>) status.get("planned"))
                .hasSize(StatusJson.MOVES_MAX)
                .first()
                .asString()
                .contains("fromDirectory=/a", "toDirectory=/b", "goal=disks", move.reason());
    }

    @Test
    void exportsNoMoreMovesThanOneRequestMayStart() throws UnavailableException {
        Move move = move(0, EPOCH, new Move.Replicas(List.of(1, 2), List.of(2, 1)));
        planned.addAll(Collections.nCopies(PlanJson.MOVES_MAX + 1, move));

        assertThat((List<?>) Json.object(read(BalancerReport.PLAN)).get("partitions"))
                .hasSize(PlanJson.MOVES_MAX);
    }

    @Test
    void largePlanFitsInAFieldThatNodesAccept() throws UnavailableException {
        planWithNames(i -> "orders.".repeat(30) + i);

        assertThat(read(BalancerReport.PLAN).length())
                .isGreaterThan(MessageReader.UNKNOWN_TAG_BYTES_MAX);
        assertThat(responses.getLast().unknownTaggedFields().getFirst().data().length)
                .isLessThan(MessageReader.UNKNOWN_TAG_BYTES_MAX);
    }

    @Test
    void explainsAPlanThatDoesNotFit() {
        var random = new Random(1);
        planWithNames(_ -> new BigInteger(1_200, random).toString(Character.MAX_RADIX));

        assertThatThrownBy(() -> read(BalancerReport.PLAN)).hasMessageContaining("too large");
    }

    @Test
    void explainsADamagedReport() {
        assertThatThrownBy(() -> ReportCompression.decompress(new byte[] {1, 2, 3}))
                .hasMessageContaining("malformed report");
    }

    private void planWithNames(IntFunction<String> topic) {
        var id = new PartitionId(ORDERS, 0);
        var change = new Move.Replicas(List.of(1, 2), List.of(2, 1));
        for (int i = 0; i < PlanJson.MOVES_MAX; i++) {
            planned.add(new Move(topic.apply(i), id, EPOCH, change, Goal.LEADERS, 0, ""));
        }
    }

    @Test
    void reportsTheTotalsOfEarlyFences() throws UnavailableException {
        assertThat(Json.object(read(BalancerReport.STATUS)))
                .containsEntry(
                        "earlyFences",
                        Map.of("fences", 3L, "falseAlarms", 1L, "longestSilenceMs", 700L));
    }

    @Test
    void reportsNothingIfLeadershipIsLostBeforeTheReportIsWritten() {
        send(BalancerReport.STATUS.request());
        isActive = false;
        tasks.runForMs(1_000);

        assertThat(responses.getFirst().errorCode()).isEqualTo(ErrorCode.NOT_CONTROLLER.code());
    }

    @Test
    void explainsTheResponseOfAControllerWithoutBalancer() {
        send(new ListPartitionReassignmentsRequest());

        assertThatThrownBy(() -> BalancerReport.read(responses.getFirst()))
                .hasMessageContaining("because it is Apache Kafka");
    }

    @Test
    void addsNoReportToAnError() {
        controllerError = ErrorCode.CLUSTER_AUTHORIZATION_FAILED;

        assertThatThrownBy(() -> read(BalancerReport.STATUS))
                .hasMessageContaining("Describe on the cluster");
        assertThat(responses.getFirst().unknownTaggedFields()).isEmpty();
    }

    @Test
    void rejectsRequestsBeyondTheLimitUntilTheWorkerHasCaughtUp() throws UnavailableException {
        for (int i = 0; i <= BalancerReporter.PENDING_MAX; i++) {
            send(BalancerReport.STATUS.request());
        }

        assertThat(responses).hasSize(1);
        assertThatThrownBy(() -> BalancerReport.read(responses.getFirst()))
                .hasMessageContaining("Too many reports");
        tasks.runForMs(1_000);
        assertThat(read(BalancerReport.STATUS)).contains("advise");
    }

    private static Move move(int partition, int epoch, Move.Change change) {
        var id = new PartitionId(ORDERS, partition);
        return new Move("orders", id, epoch, change, Goal.DISKS, 10, "A \"full\" disk.");
    }

    private BalancerStatus status() {
        var settings =
                new BalancerSettings(BalancerMode.ADVISE, new TreeSet<>(), _ -> false, 1, 80, 1, 0);
        var directories =
                Map.of(
                        FIRST_DISK, new DirectoryLoad("/a", 100, 90, 0),
                        SECOND_DISK, new DirectoryLoad("/b", 100, 10, 1));
        var load = new BalancerStatus.Load(100, 0, 0, directories, false, 0);
        var broker =
                new BalancerStatus.Broker(
                        1, null, false, -1, false, false, false, true, 2, 1, load);
        return new BalancerStatus(
                isActive,
                settings,
                List.of(),
                planned,
                List.of(),
                List.of(),
                List.of(broker),
                BalancerStatus.Counters.ZERO,
                SlownessStatus.NONE,
                new EarlyFenceCounts(3, 1, 700),
                0,
                0);
    }

    private void send(ListPartitionReassignmentsRequest request) {
        reporter.send(
                Apis.LIST_PARTITION_REASSIGNMENTS,
                ControllerContext.local((short) 0),
                request,
                responses::add);
    }

    private String read(BalancerReport report) throws UnavailableException {
        send(report.request());
        tasks.runForMs(1_000);
        return BalancerReport.read(responses.getLast());
    }
}
