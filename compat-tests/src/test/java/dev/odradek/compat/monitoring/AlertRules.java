package dev.odradek.compat.monitoring;

import dev.odradek.compat.harness.Home;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;

/// The text of `package/monitoring/alerts.yml`.
record AlertRules(String text) {
    static final Path DIRECTORY = Home.checkout().resolve("package/monitoring");

    private static final Pattern ALERT = Pattern.compile("- alert: (\\w+)\n(?: {8}.*\n)+");
    private static final Pattern DURATION = Pattern.compile("(?<=for: |\\[)(\\d+)([mh])\\b");

    /// One alerting rule with its YAML.
    record Alert(String name, String text) {}

    static AlertRules read() throws IOException {
        return new AlertRules(Files.readString(DIRECTORY.resolve("alerts.yml")));
    }

    List<Alert> alerts() {
        return ALERT.matcher(text)
                .results()
                .map(rule -> new Alert(rule.group(1), rule.group()))
                .toList();
    }

    /// Returns the rules with each minute in a wait, range or threshold shortened to `seconds`.
    String withMinuteOf(int seconds) {
        return DURATION.matcher(text)
                .replaceAll(duration -> {
                    int minutesPerUnit = duration.group(2).equals("h") ? 60 : 1;
                    return Integer.parseInt(duration.group(1)) * minutesPerUnit * seconds + "s";
                })
                .replaceAll("(?<=\\d \\* )60\\b", Integer.toString(seconds));
    }
}
