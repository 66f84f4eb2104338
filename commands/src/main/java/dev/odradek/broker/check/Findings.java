package dev.odradek.broker.check;

import dev.odradek.broker.StartFailure;
import dev.odradek.broker.check.Finding.Area;
import dev.odradek.broker.check.Finding.Kind;
import dev.odradek.broker.config.Secrets;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// Collects findings: removes their secrets, and passes each on once. Thread-safe.
final class Findings {
    private final Consumer<Finding> receiver;
    private final Secrets secrets = new Secrets();
    private final Set<String> settingNames = new TreeSet<>();
    private final Set<Finding> reported = new HashSet<>();

    Findings(Consumer<Finding> receiver) {
        this.receiver = receiver;
    }

    /// Hides the secrets among `values` from now on.
    synchronized void hideSecrets(Map<String, String> values) {
        secrets.addAll(values);
    }

    /// Registers the node's settings, so that findings list them and do not reveal their secrets.
    ///
    /// @param written the values as written in the file
    /// @param resolved the same values after config providers have replaced their variables
    synchronized void setSettings(Map<String, String> written, Map<String, String> resolved) {
        settingNames.addAll(written.keySet());
        secrets.addAll(resolved);
        secrets.addVariables(written, resolved);
    }

    void problem(Area area, String message) {
        add(Kind.PROBLEM, area, message);
    }

    /// Reports a failure with the line that a real start would print.
    void problem(Area area, Throwable thrown) {
        problem(area, describe(thrown));
    }

    static String describe(Throwable thrown) {
        StartFailure failure = StartFailure.of(thrown);
        return failure.bug() == null ? failure.line() : failure.line() + ": " + failure.bug();
    }

    void warning(Area area, String message) {
        add(Kind.WARNING, area, message);
    }

    void unchecked(Area area, String message) {
        add(Kind.UNCHECKED, area, message);
    }

    void add(Kind kind, Area area, String message) {
        add(kind, area, message, null);
    }

    synchronized void add(Kind kind, Area area, String message, @Nullable String link) {
        String line = secrets.hide(message).replaceAll("\\p{Cc}", "?");
        List<String> settings = settingNames.stream().filter(Words.of(line)::contains).toList();
        var finding = new Finding(kind, area, line, settings, link);
        if (reported.add(finding)) {
            receiver.accept(finding);
        }
    }

    synchronized boolean hasProblem(Area area) {
        return reported.stream()
                .anyMatch(each -> each.kind() == Kind.PROBLEM && each.area() == area);
    }
}
