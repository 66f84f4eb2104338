package dev.odradek.compat.harness;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/// Runs scripted tests of the console, by default in Chromium.
public final class Browser {
    static final Path SCRIPTS = Path.of("compat-tests/src/test/resources/console");

    /// A script prints a line for each step, so the limit does not depend on their number.
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(3);

    private Browser() {}

    /// Skips the test if Chromium or Playwright is not installed.
    public static void require() {
        NodeJs.require("playwright-core");
        if (binary().isEmpty()) {
            Requirement.missing("chromium", "apt-get install chromium");
        }
    }

    /// Returns the variables that select Firefox. Skips the test if it is not installed.
    public static Map<String, String> firefox() {
        Optional<Path> firefox = Requirement.findOnPath("firefox-esr", "firefox");
        if (firefox.isEmpty()) {
            Requirement.missing("firefox", "apt-get install firefox-esr");
        }
        return Map.of("FIREFOX", firefox.orElseThrow().toString());
    }

    /// Runs a test in `console/pages.mjs`. Screenshots are saved in `target/console`.
    ///
    /// @param test the name of the test in the script
    /// @param address the URL of the console
    /// @return the standard output of the script
    public static String run(String test, String address) {
        return run("pages.mjs", test, address, Map.of());
    }

    /// Like [#run(String, String)], for a test in another script of that directory.
    ///
    /// @param variables additional environment variables for the script
    public static String run(
            String script, String test, String address, Map<String, String> variables) {
        var command =
                List.of(
                        NodeJs.binary().toString(),
                        Home.checkout().resolve(SCRIPTS).resolve(script).toString(),
                        test,
                        address,
                        Path.of("target/console", test).toAbsolutePath().toString());
        var environment = new HashMap<>(variables);
        environment.put("CLIENTS", NodeJs.folder().toString());
        environment.put("CHROMIUM", binary().orElseThrow().toString());
        Path folder = Home.work().resolve("console");
        try (Child browser = Child.start(folder, test, environment, command)) {
            while (browser.isAlive()) {
                String steps = browser.out();
                Await.within(STEP_TIMEOUT)
                        .showing(browser::printed)
                        .until(
                                "the next step of " + test,
                                () -> !browser.isAlive() || !browser.out().equals(steps));
            }
            assertThat(browser.awaitExit(STEP_TIMEOUT)).as(browser.printed()).isZero();
            return browser.out();
        }
    }

    private static Optional<Path> binary() {
        return Requirement.findOnPath("chromium", "chromium-browser", "google-chrome");
    }
}
