package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Page;
import java.io.IOException;

/// Creates the topic and the users of `operating/security.md`, which several other pages continue.
final class SecurityPage {
    static final String CLIENTS = "Add a producer and a consumer";
    static final String CHECK = "Check access";

    private static final String SETTINGS =
            """
            offsets.topic.num.partitions=3
            group.initial.rebalance.delay.ms=0
            """;

    private SecurityPage() {}

    /// Follows the whole page on a secured cluster that is not set up yet.
    ///
    /// @param additions `properties` blocks of another page that all nodes need
    /// @return the first machine, on which the client commands ran
    static PackagedMachine follow(PageCluster cluster, String... additions) throws IOException {
        Page page =
                Page.read("operating/security.md")
                        .expecting("--create --topic orders", "prints \"Created topic orders\"");
        cluster.setUp(SETTINGS + String.join("", additions), "");
        PackagedMachine first = cluster.machine(1);
        first.follow(page.blocks(PageCluster.ADMINISTRATOR));
        first.follow(page.blocks(CLIENTS));
        first.follow(page.blocks(CHECK));
        return first;
    }
}
