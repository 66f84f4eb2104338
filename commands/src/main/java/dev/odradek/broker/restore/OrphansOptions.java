package dev.odradek.broker.restore;

import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.List;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import org.jspecify.annotations.Nullable;

/// The parsed command line of `odradek-orphans.sh`.
///
/// @param topicIds the topics to examine; all if it is empty
record OrphansOptions(
        String bootstrapServers,
        @Nullable Path commandConfig,
        List<Uuid> topicIds,
        boolean isVerbose,
        boolean deletes) {
    static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-orphans.sh")
                        .description(
                                "Lists the remote segments that no log refers to. See docs/reference/orphans.md.")
                        .epilog(
                                "Exit status: 0 all partitions were examined, 1 some were not, 2 invalid arguments");
        parser.addArgument("--bootstrap-server")
                .required(true)
                .metavar("HOST:PORT")
                .help("the cluster");
        parser.addArgument("--command-config")
                .metavar("FILE")
                .help("client settings, such as security.protocol");
        parser.addArgument("--topic-id")
                .action(Arguments.append())
                .metavar("ID")
                .help("the topics to examine; the default is all");
        parser.addArgument("--verbose").action(Arguments.storeTrue()).help("lists each segment");
        parser.addArgument("--delete")
                .action(Arguments.storeTrue())
                .help("deletes the listed segments for good; requires --topic-id");
        return parser;
    }

    /// @throws ArgumentParserException if the arguments are invalid, or request the help
    static OrphansOptions parse(ArgumentParser parser, List<String> args)
            throws ArgumentParserException {
        Namespace values = parser.parseArgs(args.toArray(String[]::new));
        List<String> topicIds = RestoreOptions.list(values, "topic_id");
        if (values.getBoolean("delete") && topicIds.isEmpty()) {
            throw new ArgumentParserException(
                    "--delete requires --topic-id. Run the command without both to see the IDs",
                    parser);
        }
        String commandConfig = values.getString("command_config");
        try {
            return new OrphansOptions(
                    values.getString("bootstrap_server"),
                    commandConfig == null ? null : Path.of(commandConfig),
                    topicIds.stream().map(RestoreOptions::topicId).toList(),
                    values.getBoolean("verbose"),
                    values.getBoolean("delete"));
        } catch (IllegalArgumentException e) {
            throw new ArgumentParserException(e.getMessage(), e, parser);
        }
    }

    boolean selects(Uuid topicId) {
        return topicIds.isEmpty() || topicIds.contains(topicId);
    }
}
