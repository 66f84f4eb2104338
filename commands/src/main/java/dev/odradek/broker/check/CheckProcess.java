package dev.odradek.broker.check;

import dev.odradek.broker.JdkFlaws;
import dev.odradek.broker.check.Finding.Area;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Runs [NodeCheck] in a JVM with the node's options, and collects its findings. If the JVM rejects
/// an option, that is reported and the JVM is started again without it.
final class CheckProcess {
    /// These markers separate the lines of [NodeCheck] from the output of plug-ins and the JVM.
    static final String STARTED = "\u0001started";

    static final String FINDING = "\u0001finding ";
    static final String FINISHED = "\u0001finished";

    private static final int OUTPUT_LINES_MAX = 6;
    private static final int LINE_LENGTH_MAX = 400;

    /// Matches the lines that accompany every error of the JVM.
    private static final Pattern NOISE =
            Pattern.compile(
                    "NOTE: Picked up .*|Error: (Could not create the Java|A fatal exception).*"
                            + "|Error occurred during initialization of .*|[#\\s]*");

    /// Matches the options without which the node's settings and plug-ins would not work.
    private static final Pattern ESSENTIAL =
            Pattern.compile(
                    "-D(?!java\\.(security\\.manager|system\\.class\\.loader)).*|--class-path=.*"
                            + "|--enable-native-access=.*|-XX:-UsePerfData|-XX:\\+ErrorFileToStderr|"
                            + JdkFlaws.WORKAROUND,
                    Pattern.DOTALL);

    private final String java;
    private final List<String> arguments;
    private final Findings findings;
    private final Consumer<Finding> receiver;

    /// @param receiver receives the findings of the process, which are already free of secrets
    CheckProcess(
            String java, List<String> arguments, Findings findings, Consumer<Finding> receiver) {
        this.java = java;
        this.arguments = arguments;
        this.findings = findings;
        this.receiver = receiver;
    }

    /// @param output the last lines that are not findings
    private record Exit(int status, boolean started, boolean finished, String output) {}

    void run(JvmOptions options) throws IOException, InterruptedException {
        Exit exit = runOnce(options);
        if (exit.finished()) {
            return;
        }
        if (exit.started()) {
            // The output is not quoted, because only that process knew the secrets of the settings.
            findings.problem(
                    Area.JVM,
                    exit.output().contains("OutOfMemoryError")
                            ? "The JVM failed with an OutOfMemoryError; raise -Xmx in KAFKA_HEAP_OPTS"
                            : "The JVM exited with status %d during the check; a plug-in may have"
                                            .formatted(exit.status())
                                    + " called System.exit(), or the system ran out of memory");
            return;
        }
        findings.problem(
                Area.JVM,
                "The JVM does not start: "
                        + exit.output()
                        + "; correct KAFKA_HEAP_OPTS, KAFKA_JVM_PERFORMANCE_OPTS, KAFKA_OPTS or the"
                        + " other variable that has this option");
        JvmOptions fewer = options.without(option -> isNamedIn(exit.output(), option));
        if (fewer.equals(options)) {
            fewer = options.without(option -> !ESSENTIAL.matcher(option).matches());
        }
        if (fewer.equals(options)) {
            findings.unchecked(Area.JVM, "Everything else, because the JVM does not start");
        } else {
            run(fewer);
        }
    }

    private static boolean isNamedIn(String output, String option) {
        String name = option.replaceFirst("^-XX:[+-]?", "");
        return !ESSENTIAL.matcher(option).matches()
                && (output.contains(name) || output.contains("'" + name.split("=", 2)[0] + "'"));
    }

    private Exit runOnce(JvmOptions options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(java, NodeCheck.class.getName()));
        command.addAll(arguments);
        var builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("JDK_JAVA_OPTIONS", options.quoted());
        Process process = builder.start();
        process.getOutputStream().close();
        boolean started = false;
        boolean finished = false;
        Deque<String> output = new ArrayDeque<>();
        try (BufferedReader lines = process.inputReader(StandardCharsets.UTF_8)) {
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                if (line.startsWith(FINDING)) {
                    receiver.accept(Finding.decode(line.substring(FINDING.length())));
                } else if (line.equals(STARTED)) {
                    started = true;
                } else if (line.equals(FINISHED)) {
                    finished = true;
                } else if (!NOISE.matcher(line).matches() && !line.startsWith("\tat ")) {
                    output.add(line.substring(0, Math.min(line.length(), LINE_LENGTH_MAX)).strip());
                    if (output.size() > OUTPUT_LINES_MAX) {
                        output.remove();
                    }
                }
            }
        }
        return new Exit(process.waitFor(), started, finished, String.join(" ", output));
    }
}
