package dev.odradek.compat.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.compat.harness.Child;
import dev.odradek.compat.harness.CondaTools;
import dev.odradek.compat.harness.Home;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs Helm on the chart of this checkout.
final class Chart {
    static final Path DIRECTORY = Home.checkout().resolve("package/helm/odradek");

    private Chart() {}

    static String render(String... options) {
        return succeeded(helm("template", options));
    }

    static String succeeded(Child.Ended ended) {
        assertThat(ended.status()).as(ended.err() + ended.out()).isZero();
        return ended.out();
    }

    static Child.Ended helm(String action, String... options) {
        return run("helm", action, options);
    }

    static Child.Ended run(String helm, String action, String... options) {
        var command = new ArrayList<>(List.of("env", helm, action, DIRECTORY.toString()));
        command.addAll(List.of(options));
        return Child.run(Home.work(), CondaTools.HELM.require(helm), command);
    }
}
