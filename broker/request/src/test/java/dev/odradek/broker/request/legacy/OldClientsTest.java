package dev.odradek.broker.request.legacy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.ListenerRole;
import dev.odradek.broker.dispatch.OldClient;
import dev.odradek.broker.dispatch.OldClientReport;
import dev.odradek.broker.dispatch.OldClientReport.RequestVersion;
import dev.odradek.broker.dispatch.TestConnection;
import dev.odradek.broker.fixture.CapturedLog;
import dev.odradek.sim.SimClock;
import dev.odradek.sim.SimTasks;
import dev.odradek.wire.ApiKey;
import java.util.List;
import java.util.Random;
import java.util.logging.Level;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class OldClientsTest {
    private static final RequestVersion FETCH = new RequestVersion(ApiKey.FETCH.id(), (short) 3);
    private static final RequestVersion PRODUCE =
            new RequestVersion(ApiKey.PRODUCE.id(), (short) 0);

    private final SimClock clock = new SimClock();
    private final SimTasks tasks = new SimTasks(clock, new Random(1));
    private final ConnectionState connection =
            new TestConnection(tasks, ListenerRole.BROKER).state();
    private final OldClients clients = new OldClients(clock, tasks.queue("timer", 10)::schedule);
    private final CapturedLog log = new CapturedLog(OldClients.class.getName(), Level.INFO);

    @AfterEach
    void close() {
        log.close();
    }

    @Test
    void logsClientOnceAndReportsAllItsVersions() {
        send("a\nb", FETCH);
        tasks.runForMs(5_000);
        send("a\nb", PRODUCE);
        send("a\nb", FETCH);
        tasks.runForMs(5_000);

        assertThat(log.lines())
                .singleElement()
                .asString()
                .startsWith("Old client \"a\\u000ab\" (User:ANONYMOUS, 127.0.0.1) sent FETCH v3,");
        var entry =
                new OldClientReport.Entry(
                        OldClient.of("a\nb", connection),
                        List.of(FETCH, PRODUCE),
                        SimClock.WALL_START_MS + 5_000);
        assertThat(clients.report()).isEqualTo(new OldClientReport(List.of(entry), false));
    }

    @Test
    void logsTheRestOfABurstLaterWithoutFurtherRequests() {
        sendFromClients(25);
        assertThat(log.lines()).hasSize(OldClients.LINES_PER_TICK);

        tasks.runForMs(10 * OldClients.TICK_MS);
        send("late", FETCH);
        assertThat(log.lines()).hasSize(26).doesNotHaveDuplicates();
    }

    @Test
    void reportsOnlyTheMostRecentClients() {
        send("first", FETCH);
        tasks.runForMs(1);
        sendFromClients(OldClientReport.ENTRIES_MAX);

        assertThat(reportedIds()).hasSize(OldClientReport.ENTRIES_MAX).doesNotContain("first");
        assertThat(clients.report().isTruncated()).isTrue();
    }

    @Test
    void fullTableAdmitsClientsOnceOthersAreIdle() {
        sendFromClients(OldClients.CLIENTS_MAX);
        send("extra", FETCH);
        tasks.runForMs(OldClients.IDLE_MS / 2);
        send("extra", FETCH);
        send("client-0", FETCH);
        assertThat(reportedIds()).doesNotContain("extra");

        tasks.runForMs(OldClients.IDLE_MS / 2);
        send("extra", FETCH);

        assertThat(reportedIds()).containsExactly("extra", "client-0");
        assertThat(clients.report().isTruncated()).isTrue();
        assertThat(log.lines()).filteredOn(line -> line.contains("more than")).hasSize(1);
        assertThat(log.lines().getLast()).contains("extra");
    }

    @Test
    void truncatesLongClientIdBetweenCharacters() {
        send("x".repeat(127) + Character.toString(0x1F600).repeat(1_000), FETCH);

        assertThat(reportedIds()).containsExactly("x".repeat(127) + "...");
    }

    private void sendFromClients(int count) {
        for (int i = 0; i < count; i++) {
            clients.record(OldClient.of("client-" + i, connection), FETCH);
        }
        tasks.runDue();
    }

    private void send(String clientId, RequestVersion request) {
        clients.record(OldClient.of(clientId, connection), request);
        tasks.runDue();
    }

    private List<String> reportedIds() {
        return clients.report().entries().stream().map(each -> each.client().clientId()).toList();
    }
}
