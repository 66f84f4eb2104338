package dev.odradek.broker.mirror.cli;

import static java.util.Objects.requireNonNullElse;

import dev.odradek.broker.config.setting.HostPort;
import dev.odradek.broker.mirror.cluster.Selection;
import dev.odradek.broker.mirror.cluster.Selection.Names;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.PatternSyntaxException;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.Argument;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import net.sourceforge.argparse4j.inf.Subparser;
import org.jspecify.annotations.Nullable;

/// The parsed command line of `odradek-mirror.sh`. Each command has only some of the options.
final class MirrorOptions {
    enum Command {
        CHECK,
        RUN,
        DESCRIBE,
        COMPARE,
        ACLS,
        UNBLOCK_GROUPS,
        STOP
    }

    private static final String FACTOR_HELP =
            "for new mirrors; the default is the source's, as far as the target allows";

    private final Namespace values;

    /// @throws ArgumentParserException if the arguments are invalid, or request the help
    MirrorOptions(ArgumentParser parser, String... args) throws ArgumentParserException {
        values = parser.parseArgs(args);
        if (values.get("source") == null && !isSet("now")) {
            throw new ArgumentParserException(
                    "--source is required, except with stop --now", parser);
        }
    }

    static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-mirror.sh")
                        .description(
                                "Copies a running Kafka cluster to Odradek, with the same offsets. The source is only read. See docs/operating/mirroring.md.")
                        .epilog("Exit status: 0 success, 1 failure, 2 invalid arguments");
        parser.addArgument("--source").metavar("FILE").help("the source's client properties");
        parser.addArgument("--target")
                .metavar("FILE")
                .required(true)
                .help("the target's client properties");
        flag(parser, "--json", "prints one JSON object per line");

        Subparser check = command(parser, Command.CHECK, "reports what would prevent mirroring");
        selection(check, true);
        replicationFactor(check).help(FACTOR_HELP);

        Subparser run = command(parser, Command.RUN, "copies until it is ended");
        selection(run, true);
        replicationFactor(run).help(FACTOR_HELP);
        number(run, "--rate", 0).metavar("BYTES").help("limits the bytes per second");
        run.addArgument("--metrics")
                .type(MirrorOptions::address)
                .metavar("HOST:PORT")
                .help("serves /metrics; an empty host means all interfaces");

        Subparser describe = command(parser, Command.DESCRIBE, "shows stages, lag and obstacles");
        selection(describe, false);
        number(describe, "--max-offsets-age-ms", OffsetsReport.DEFAULT_AGE_MAX_MS)
                .metavar("MS")
                .help("fails if a group is behind and its copy is older; the default is 120000");

        Subparser compare =
                command(parser, Command.COMPARE, "reads both clusters, and reports differences");
        selection(compare, false);
        flag(compare, "--quick", "only samples the records, and compares no groups");
        replicationFactor(compare).help("accepts this factor although the source's is higher");
        number(compare, "--rate", 0)
                .metavar("BYTES")
                .help("limits the bytes per second from each cluster");
        number(compare, "--timeout-ms", 30_000)
                .metavar("MS")
                .help("how long a failed read is retried; the default is 30000");

        Subparser acls = command(parser, Command.ACLS, "adds the ACLs that the target lacks");
        flag(acls, "--dry-run", "only lists them");

        Subparser unblock =
                command(
                        parser,
                        Command.UNBLOCK_GROUPS,
                        "lets group offsets pass hanging transactions and halted topics");
        names(unblock, "--topics").required(true).help("the topics that hold them back");

        Subparser stop = command(parser, Command.STOP, "makes mirrors writable, for good");
        selection(stop, true);
        flag(
                stop,
                "--now",
                "needs no source: gives up what is not copied yet, and aborts open transactions");
        number(stop, "--timeout-ms", 300_000)
                .metavar("MS")
                .help("how long each step waits before the stop fails; the default is 300000");
        return parser;
    }

    private static Subparser command(ArgumentParser parser, Command command, String help) {
        String name = command.name().toLowerCase(Locale.ROOT).replace('_', '-');
        Subparser added =
                parser.addSubparsers()
                        .addParser(name)
                        .help(help)
                        .description(
                                "This command "
                                        + help
                                        + ".\nPut --source FILE and --target FILE before its name.");
        flag(added, "--json", "prints one JSON object per line");
        return added.setDefault("command", command);
    }

    private static void selection(Subparser command, boolean needsTopics) {
        names(command, "--topics")
                .required(needsTopics)
                .help(
                        "regular expressions that match whole topic names, separated by commas; repeatable");
        names(command, "--exclude-topics").help("leaves out the topics that match");
        names(command, "--groups")
                .help("regular expressions that match whole group IDs; the default is all");
        names(command, "--exclude-groups").help("leaves out the groups that match");
    }

    private static void flag(ArgumentParser parser, String name, String help) {
        parser.addArgument(name)
                .action(Arguments.storeTrue())
                .setDefault(Arguments.SUPPRESS)
                .help(help);
    }

    private static Argument number(Subparser command, String name, long byDefault) {
        return command.addArgument(name)
                .type(Long.class)
                .choices(Arguments.range(1L, Long.MAX_VALUE / 2))
                .setDefault(byDefault);
    }

    private static Argument replicationFactor(Subparser command) {
        return command.addArgument("--replication-factor")
                .type(Short.class)
                .choices(Arguments.range((short) 1, Short.MAX_VALUE))
                .metavar("N");
    }

    private static Argument names(Subparser command, String name) {
        return command.addArgument(name)
                .type(MirrorOptions::names)
                .metavar("REGEX,...")
                .action(Arguments.append());
    }

    private static Names names(ArgumentParser parser, Argument argument, String text)
            throws ArgumentParserException {
        try {
            return Names.parse(text);
        } catch (PatternSyntaxException e) {
            String message = text + " is not a regular expression: " + e.getDescription();
            throw new ArgumentParserException(message, e, parser, argument);
        }
    }

    private static HostPort address(ArgumentParser parser, Argument argument, String text)
            throws ArgumentParserException {
        return HostPort.parse(text)
                .orElseThrow(
                        () -> new ArgumentParserException("must be HOST:PORT", parser, argument));
    }

    private boolean isSet(String flag) {
        return values.get(flag) != null;
    }

    Command command() {
        return values.get("command");
    }

    Path source() {
        return Path.of(values.getString("source"));
    }

    Path target() {
        return Path.of(values.getString("target"));
    }

    Selection topics() {
        return selection("topics");
    }

    Selection groups() {
        return selection("groups");
    }

    private Selection selection(String kind) {
        return new Selection(
                requireNonNullElse(values.getList(kind), Selection.ALL.included()),
                requireNonNullElse(values.getList("exclude_" + kind), List.of()));
    }

    /// Returns null if mirrors should have the factor of their source.
    @Nullable Short replicationFactor() {
        return values.get("replication_factor");
    }

    /// Returns the limit of the rate, or 0 for no limit.
    long bytesPerSecond() {
        return values.getLong("rate");
    }

    @Nullable HostPort metrics() {
        return values.get("metrics");
    }

    long timeoutMs() {
        return values.getLong("timeout_ms");
    }

    long offsetsAgeMaxMs() {
        return values.getLong("max_offsets_age_ms");
    }

    boolean isJson() {
        return isSet("json");
    }

    boolean isNow() {
        return isSet("now");
    }

    boolean isQuick() {
        return isSet("quick");
    }

    boolean isDryRun() {
        return isSet("dry_run");
    }
}
