package dev.odradek.compat.manual;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Page;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/// Runs the commands of `docs/operating/quotas.md`.
@Tag("long")
class QuotasPageIT {
    private static final String SET = "Set a quota";
    private static final String CHECK = "Check the effect";
    private static final String REMOVE = "Remove a quota";

    @Test
    void throttlesProducerUntilQuotaIsRemoved() throws IOException {
        Page page =
                Page.read("operating/quotas.md")
                        .expecting("--describe", "prints \"producer_byte_rate=100000\"");
        assertThat(page.headings()).containsExactly(SET, CHECK, REMOVE);
        try (var cluster = PageCluster.securedWithHostNames("quotas-page")) {
            PackagedMachine host = SecurityPage.follow(cluster);
            String check = page.blocks(CHECK).getFirst();

            host.follow(page.blocks(SET));
            assertThat(throttleTimeMs(host.output(check))).isPositive();

            host.follow(page.blocks(REMOVE));
            assertThat(throttleTimeMs(host.output(check))).isZero();
        }
    }

    private static double throttleTimeMs(String output) {
        return Double.parseDouble(output.substring(output.lastIndexOf(':') + 1));
    }
}
