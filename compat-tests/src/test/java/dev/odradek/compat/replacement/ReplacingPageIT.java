package dev.odradek.compat.replacement;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Cluster;
import dev.odradek.compat.harness.Figures;
import dev.odradek.compat.harness.Home;
import dev.odradek.compat.harness.Host;
import dev.odradek.compat.harness.Member;
import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.harness.Page;
import dev.odradek.compat.harness.Shape;
import dev.odradek.compat.traffic.Changes;
import dev.odradek.compat.traffic.Traffic;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Replaces the nodes of a live Apache Kafka cluster and reverts to Kafka, with the commands of
/// `docs/operating/replacing.md`. Only paths and addresses are substituted. Each node has its own
/// machine and two log directories, and every other node is a systemd service.
///
/// Stock clients run throughout: producers, a consumer, a classic consumer group, and an admin
/// client that creates topics and changes configs. The seed selects static or dynamic voters;
/// `-Dodradek.compat.all=true` runs every kind of voters, one of them with separate controllers.
@Tag("long")
class ReplacingPageIT {
    private static final long SEED = Long.getLong("seed", 1);
    private static final boolean ALL = Boolean.getBoolean("odradek.compat.all");
    private static final String BEGINNING = "Replacing a Kafka node";
    private static final String CHECKS = "Before you stop anything";
    private static final String REPLACE = "Replace one node";
    private static final String WAIT = "Wait until it has caught up";
    private static final String SERVICE = "Under systemd";
    private static final String BACK = "Go back to Kafka";

    @ParameterizedTest
    @MethodSource("shapes")
    void replacesALiveClusterAndRevertsToKafka(Shape shape) throws IOException {
        System.out.println("replacing the nodes of " + shape + " with -Dseed=" + SEED);
        Page page = Page.read("operating/replacing.md");
        assertThat(page.headings())
                .containsExactlyInAnyOrder(BEGINNING, CHECKS, REPLACE, WAIT, SERVICE, BACK);
        List<Host> hosts = new ArrayList<>();
        try (var cluster =
                Cluster.create("replacing", shape, ReplacingPageIT::directories, port -> port)
                        .of(Kind.KAFKA)
                        .format()) {
            for (Member member : cluster.members()) {
                hosts.add(Host.of(member, cluster.bootstrap()));
            }
            hosts.forEach(Host::startKafka);
            hosts.forEach(host -> host.awaitLog("Kafka Server started"));
            var plan = Traffic.Plan.usual("replaced").at(300);
            try (var traffic = Traffic.start(cluster, plan, SEED)) {
                hosts.forEach(host -> host.follow(page.blocks(BEGINNING)));
                hosts.getFirst().follow(page.blocks(CHECKS));
                try (var changes = Changes.start(cluster.bootstrap(), Duration.ofSeconds(1))) {
                    for (Host host : hosts) {
                        host.follow(page.blocks(host.isService() ? SERVICE : REPLACE));
                        awaitCaughtUp(host, Kind.ODRADEK, shape, page, traffic);
                    }
                    for (Host host : hosts.reversed()) {
                        List<String> ways = page.blocks(BACK);
                        host.follow(List.of(host.isService() ? ways.getLast() : ways.getFirst()));
                        awaitCaughtUp(host, Kind.KAFKA, shape, page, traffic);
                    }
                    int made = changes.finish();
                    traffic.finish()
                            .addTo(
                                    new Figures("replaced by the manual", shape.toString())
                                            .row("topics created, configs changed", made))
                            .print();
                }
            }
        } finally {
            hosts.forEach(Host::close);
        }
    }

    /// Uses the page's commands on the first machine of each role. The other machines use the admin
    /// client, which needs a tenth of the CPU time.
    private static void awaitCaughtUp(
            Host host, Kind kind, Shape shape, Page page, Traffic traffic) {
        Member member = host.member();
        if (member.id() == shape.roles().indexOf(member.role()) + 1) {
            host.follow(page.blocks(WAIT));
            traffic.awaitFlow();
        } else {
            traffic.awaitInSync();
            traffic.electPreferredLeaders();
        }
        host.isServedBy(kind);
        traffic.check("since " + kind + " serves " + host);
    }

    static List<Shape> shapes() {
        List<Shape.Voters> voters = List.of(Shape.Voters.values());
        var shapes = new ArrayList<Shape>();
        for (int i = 0; i < (ALL ? voters.size() : 1); i++) {
            Shape roles = i == 1 ? Shape.apart(3, 3) : Shape.combined(3);
            shapes.add(roles.with(voters.get(Math.floorMod(SEED + i, voters.size()))));
        }
        return shapes;
    }

    private static Map<String, String> directories(int id) {
        Path node = Home.work().resolve("replacing/node-" + id);
        return Map.of("log.dirs", node.resolve("data-1") + "," + node.resolve("data-2"));
    }
}
