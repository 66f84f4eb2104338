package dev.odradek.compat.manual;

import dev.odradek.compat.harness.Page;
import java.io.IOException;

/// The cluster of `operating/security.md` with its topic and users, which several other pages
/// continue.
final class SecurityCluster implements AutoCloseable {
    static final String CLIENTS = "Add a producer and a consumer";
    static final String CHECK = "Check access";

    private static final String SETTINGS =
            """
            offsets.topic.num.partitions=3
            group.initial.rebalance.delay.ms=0
            """;

    private final PageCluster nodes;

    /// @param name the name of the cluster's directory
    SecurityCluster(String name) throws IOException {
        nodes = PageCluster.securedWithHostNames(name);
    }

    /// Follows the whole page.
    ///
    /// @param additions `properties` blocks of another page that all nodes need
    /// @return the first machine, on which the client commands ran
    PackagedMachine secure(String... additions) throws IOException {
        Page page =
                Page.read("operating/security.md")
                        .expecting("--create --topic orders", "prints \"Created topic orders\"");
        nodes.setUp(SETTINGS + String.join("", additions), "");
        PackagedMachine first = nodes.machine(1);
        first.follow(page.blocks(PageCluster.ADMINISTRATOR));
        first.follow(page.blocks(CLIENTS));
        first.follow(page.blocks(CHECK));
        return first;
    }

    PackagedMachine host(int id) throws IOException {
        return nodes.machine(id);
    }

    @Override
    public void close() {
        nodes.close();
    }
}
