package dev.odradek.compat.tiering;

import dev.odradek.compat.harness.Node.Kind;
import dev.odradek.compat.store.S3Proxy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Three nodes tier their topics to S3 while nodes are killed, lose their replicas, and the store
/// fails. Afterwards, every acknowledged record is read from offset 0, and no object is orphaned.
///
/// Use `-Dodradek.crash.kills=50` for more kills, and `-Dseed=` to repeat a run.
@Tag("long")
class TieredKillsIT {
    private static final int KILLS = Integer.getInteger("odradek.crash.kills", 2);

    @Test
    void recordsSurviveKillsAndStoreOutages() throws InterruptedException {
        try (var store = S3Proxy.start("tiered-kills-store");
                var cluster =
                        TieredCluster.start(
                                "tiered-kills", store, store.settings(), Kind.ODRADEK)) {
            new TieringFaults(cluster, store).run(KILLS);
            cluster.finish("tiered storage").row("kills", KILLS).print();
            cluster.awaitNoOrphans();
        }
    }
}
