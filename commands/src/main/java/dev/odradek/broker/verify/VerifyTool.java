package dev.odradek.broker.verify;

import dev.odradek.base.disk.Disk;
import dev.odradek.base.disk.RealDisk;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.ThreadTasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.config.setting.InvalidSettingException;
import dev.odradek.broker.logging.NodeLog;
import java.io.PrintStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import net.sourceforge.argparse4j.internal.HelpScreenException;

/// The main class of `odradek-verify.sh`.
public final class VerifyTool {
    private VerifyTool() {}

    @SuppressWarnings("SystemOut") // output that the user requested on the command line
    public static void main(String[] args) {
        NodeLog.install();
        // The report has everything that the readers of the files would log.
        NodeLog.toReceiver((_, _) -> {});
        var progress = new VerifyProgress(Clock.system(), System.err, System.console() != null);
        System.exit(run(List.of(args), System.out, System.err, progress));
    }

    /// @return the exit status
    static int run(List<String> args, PrintStream out, PrintStream err, VerifyProgress progress) {
        ArgumentParser parser = parser();
        try {
            Namespace options = parser.parseArgs(args.toArray(String[]::new));
            VerifyReport report =
                    verify(new RealDisk(), Target.of(options.getList("path")), progress);
            out.println(options.getBoolean("json") ? report.json() : report.text());
            return report.status();
        } catch (HelpScreenException _) {
            // The parser has already printed the help.
            return VerifyReport.INTACT;
        } catch (ArgumentParserException e) {
            err.print(parser.formatUsage());
            err.println(e.getMessage());
        } catch (InvalidSettingException e) {
            err.println(e.line());
        } catch (RuntimeException | Error bug) {
            err.println(BugLog.message("verifying the directories"));
            bug.printStackTrace(err);
            return VerifyReport.INCOMPLETE;
        }
        return VerifyReport.USAGE_ERROR;
    }

    private static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-verify.sh")
                        .description(
                                "Checks the directories of a stopped Odradek or Apache Kafka node for damage, without changing them. See docs/reference/verify.md.")
                        .epilog(
                                "Exit status: 0 no damage, 1 damage, 2 invalid arguments or a running node, 3 some files were not checked");
        parser.addArgument("path")
                .nargs("+")
                .help("server.properties, a log directory, or a partition's directory");
        parser.addArgument("--json")
                .action(Arguments.storeTrue())
                .help("prints the report as JSON");
        return parser;
    }

    /// Reads all log directories at the same time, because each is usually a disk of its own.
    private static VerifyReport verify(Disk disk, List<Target> targets, VerifyProgress progress) {
        Queue<VerifyFinding> found = new ConcurrentLinkedQueue<>();
        var findings = new VerifyFindings(found::add, null);
        List<List<LogVerifier>> directories = new ArrayList<>();
        for (Target target : targets) {
            List<LogVerifier> logs =
                    new DirectoryVerifier(disk, target.logDirectory(), findings)
                            .logs(
                                    target::includes,
                                    targets.stream().map(Target::logDirectory).toList());
            logs.forEach(log -> progress.expect(log.sizeBytes()));
            directories.add(logs);
        }
        var tasks = new ThreadTasks(Clock.system(), (_, _) -> {});
        try (WorkerPool workers = tasks.pool("verify", directories.size())) {
            directories.stream()
                    .map(logs -> verifyOn(workers, logs, progress))
                    .toList()
                    .forEach(CompletableFuture::join);
        } finally {
            progress.end();
        }
        long logs = directories.stream().mapToLong(List::size).sum();
        return new VerifyReport(List.copyOf(found), logs, progress.segments(), progress.bytes());
    }

    private static CompletableFuture<Void> verifyOn(
            WorkerPool workers, List<LogVerifier> logs, VerifyProgress progress) {
        var done = new CompletableFuture<Void>();
        workers.execute(() -> {
            try {
                logs.forEach(log -> log.verify(progress));
                done.complete(null);
            } catch (RuntimeException | Error bug) {
                done.completeExceptionally(bug);
            }
        });
        return done;
    }
}
