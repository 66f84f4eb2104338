package dev.odradek.broker.check;

import dev.odradek.broker.check.Finding.Area;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/// The main class of `odradek-check.sh`. It runs without the node's JVM options and without
/// plug-ins, so that it can always print a report, and leaves the checks to a [CheckProcess].
public final class CheckTool {
    /// The prefix under which the script passes on the variables that the JVM itself reads.
    private static final String SAVED_PREFIX = "ODRADEK_CHECK_";

    private CheckTool() {}

    /// Reads the command of a real start from standard input, with a zero byte after each word.
    ///
    /// @param args see [CheckCommand#USAGE]
    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) throws IOException, InterruptedException {
        String start = new String(System.in.readAllBytes(), StandardCharsets.UTF_8);
        List<String> arguments = List.of(args);
        if (arguments.contains("--help")) {
            System.out.println(CheckCommand.USAGE);
            return;
        }
        CheckCommand command;
        try {
            command = CheckCommand.parse(arguments);
        } catch (IllegalArgumentException e) {
            System.err.println(e.getMessage() + "\n" + CheckCommand.USAGE);
            System.exit(Report.USAGE_ERROR);
            return;
        }
        var report = new Report(check(List.of(start.split("\0")), arguments), command.hasCluster());
        String output = command.json() ? report.json() : report.text();
        System.out.write((output + "\n").getBytes(StandardCharsets.UTF_8));
        System.out.flush();
        System.exit(report.status());
    }

    /// @param start the `java` executable, its options and the main class
    private static List<Finding> check(List<String> start, List<String> arguments)
            throws IOException, InterruptedException {
        List<Finding> found = new ArrayList<>();
        var findings = new Findings(found::add);
        if (start.size() < 2) {
            findings.problem(
                    Area.JVM, "The start script failed; see its message on standard error");
            return found;
        }
        JvmOptions options =
                JvmOptions.of(
                        start.subList(1, start.size() - 1),
                        name -> System.getenv(SAVED_PREFIX + name),
                        findings);
        findings.hideSecrets(options.properties());
        new CheckProcess(start.getFirst(), arguments, findings, found::add)
                .run(JvmOptionCheck.harmless(options, findings));
        return found;
    }
}
