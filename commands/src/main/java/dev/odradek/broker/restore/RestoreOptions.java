package dev.odradek.broker.restore;

import dev.odradek.broker.config.BrokerConfig;
import dev.odradek.broker.config.TopicConfig;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.broker.tier.restore.BucketSurvey;
import dev.odradek.broker.tier.store.Ownership;
import dev.odradek.wire.codec.Uuid;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;
import net.sourceforge.argparse4j.ArgumentParsers;
import net.sourceforge.argparse4j.impl.Arguments;
import net.sourceforge.argparse4j.inf.ArgumentParser;
import net.sourceforge.argparse4j.inf.ArgumentParserException;
import net.sourceforge.argparse4j.inf.Namespace;
import org.jspecify.annotations.Nullable;

/// The parsed command line of `odradek-restore.sh`.
///
/// @param file the properties file of a broker, which names the bucket
/// @param bootstrapServers null only in a dry run
/// @param topics selects topics by their whole name; all if it is empty
/// @param topicIds the incarnations to prefer
/// @param replicationFactor -1 for the cluster's default
/// @param keyPrefixes the prefixes to search in addition to the configured one
/// @param maxLeaderEpoch copies with records of a later epoch are ignored; null for no limit
record RestoreOptions(
        Path file,
        List<String> overrides,
        @Nullable String bootstrapServers,
        @Nullable Path commandConfig,
        List<Pattern> topics,
        Set<Uuid> topicIds,
        short replicationFactor,
        Map<String, String> topicConfigs,
        List<String> keyPrefixes,
        @Nullable Integer maxLeaderEpoch,
        Ownership ownership,
        Decisions decisions,
        boolean skipsUnreadable,
        boolean isDryRun,
        long timeoutMs) {
    static ArgumentParser parser() {
        ArgumentParser parser =
                ArgumentParsers.newArgumentParser("odradek-restore.sh")
                        .description(
                                "Rebuilds tiered topics in a running cluster from their bucket, which it never modifies."
                                        + " If it is interrupted, run it again. See docs/reference/restore.md.")
                        .epilog(
                                "Exit status: 0 all selected topics are restored, 1 some are not, 2 invalid arguments, 3 all are restored, but transactions are undecided");
        parser.addArgument("file")
                .metavar("server.properties")
                .help("the properties file of one of the brokers");
        parser.addArgument("--override")
                .action(Arguments.append())
                .metavar("NAME=VALUE")
                .help("overrides a property of that file");
        parser.addArgument("--bootstrap-server")
                .metavar("HOST:PORT")
                .help("the cluster; optional in a dry run");
        parser.addArgument("--command-config")
                .metavar("FILE")
                .help("client settings, such as security.protocol");
        parser.addArgument("--topic")
                .action(Arguments.append())
                .metavar("REGEX")
                .help("the topics to restore; the default is all");
        parser.addArgument("--topic-id")
                .action(Arguments.append())
                .metavar("ID")
                .help("chooses among topics of the same name; the default is the one copied last");
        parser.addArgument("--replication-factor")
                .type(Integer.class)
                .choices(Arguments.range(1, (int) Short.MAX_VALUE))
                .metavar("N")
                .help("the default is the cluster's");
        parser.addArgument("--config")
                .action(Arguments.append())
                .metavar("NAME=VALUE")
                .help("a topic config; retention is unlimited unless it is set here");
        parser.addArgument("--key-prefix")
                .action(Arguments.append())
                .metavar("PREFIX")
                .help(
                        "also restores the segments under this prefix, such as an earlier rsm.config.key.prefix");
        parser.addArgument("--max-leader-epoch")
                .type(Integer.class)
                .choices(Arguments.range(0, Integer.MAX_VALUE))
                .metavar("N")
                .help(
                        "ignores segments of later leader epochs, such as those that a rehearsal wrote");
        parser.addArgument("--take-ownership")
                .action(Arguments.storeTrue())
                .help(
                        "lets the cluster delete the restored objects; only if the old cluster will never run again");
        parser.addArgument("--skip-unreadable")
                .action(Arguments.storeTrue())
                .help("restores a topic even if some segments are damaged or cannot be decrypted");
        parser.addArgument("--commit")
                .action(Arguments.append())
                .metavar("TRANSACTION")
                .help(
                        "commits an undecided transaction, such as payments-0@4, or with 'all' those that --abort does not name");
        parser.addArgument("--abort")
                .action(Arguments.append())
                .metavar("TRANSACTION")
                .help("like --commit, but hides the records from read_committed consumers");
        parser.addArgument("--dry-run")
                .action(Arguments.storeTrue())
                .help("prints the plan and changes nothing");
        parser.addArgument("--timeout-ms")
                .type(Long.class)
                .choices(Arguments.range(1L, Long.MAX_VALUE / 2))
                .setDefault(300_000L)
                .metavar("MS")
                .help("how long to wait for the replicas of a topic; the default is 300000");
        return parser;
    }

    /// @throws ArgumentParserException if the arguments are invalid, or request the help
    static RestoreOptions parse(ArgumentParser parser, List<String> args)
            throws ArgumentParserException {
        Namespace values = parser.parseArgs(args.toArray(String[]::new));
        String bootstrapServers = values.getString("bootstrap_server");
        if (bootstrapServers == null && !values.getBoolean("dry_run")) {
            throw new ArgumentParserException(
                    "--bootstrap-server is required, except with --dry-run", parser);
        }
        String commandConfig = values.getString("command_config");
        Integer replicationFactor = values.getInt("replication_factor");
        try {
            return new RestoreOptions(
                    Path.of(values.getString("file")),
                    list(values, "override"),
                    bootstrapServers,
                    commandConfig == null ? null : Path.of(commandConfig),
                    list(values, "topic").stream().map(RestoreOptions::pattern).toList(),
                    list(values, "topic_id").stream()
                            .map(RestoreOptions::topicId)
                            .collect(Collectors.toCollection(TreeSet::new)),
                    replicationFactor == null ? -1 : replicationFactor.shortValue(),
                    topicConfigs(list(values, "config")),
                    list(values, "key_prefix"),
                    values.getInt("max_leader_epoch"),
                    values.getBoolean("take_ownership") ? Ownership.OWNED : Ownership.BORROWED,
                    Decisions.parse(list(values, "commit"), list(values, "abort")),
                    values.getBoolean("skip_unreadable"),
                    values.getBoolean("dry_run"),
                    values.getLong("timeout_ms"));
        } catch (IllegalArgumentException e) {
            throw new ArgumentParserException(e.getMessage(), e, parser);
        }
    }

    static List<String> list(Namespace values, String name) {
        return Objects.requireNonNullElse(values.<String>getList(name), List.of());
    }

    private static Pattern pattern(String regex) {
        try {
            return Pattern.compile(regex);
        } catch (PatternSyntaxException e) {
            throw new IllegalArgumentException(
                    "--topic " + regex + " is not a regular expression: " + e.getDescription(), e);
        }
    }

    static Uuid topicId(String text) {
        try {
            return Uuid.parse(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("--topic-id " + text + " is not a topic ID", e);
        }
    }

    private static Map<String, String> topicConfigs(List<String> pairs) {
        var configs = new TreeMap<String, String>();
        for (String pair : pairs) {
            String[] parts = pair.split("=", 2);
            if (parts.length != 2) {
                throw new IllegalArgumentException(
                        "--config " + pair + " must have the form NAME=VALUE");
            }
            if (parts[0].equals(TopicSettings.RESTORE.name())
                    || parts[0].equals(TopicSettings.REMOTE_STORAGE_ENABLE.name())) {
                throw new IllegalArgumentException(
                        "--config cannot set " + parts[0] + ", which the restore determines");
            }
            configs.put(parts[0], parts[1]);
        }
        return configs;
    }

    BucketSurvey.Scope scope() {
        return new BucketSurvey.Scope(
                this::selects,
                keyPrefixes,
                Objects.requireNonNullElse(maxLeaderEpoch, Integer.MAX_VALUE));
    }

    private boolean selects(String topic) {
        return topics.isEmpty()
                || topics.stream().anyMatch(pattern -> pattern.matcher(topic).matches());
    }

    /// Returns the configs of a restored topic. Old records would expire at once under the brokers'
    /// retention, so it is unlimited by default, and limits only the local disks.
    Map<String, String> configsFor(BrokerConfig broker) {
        var configs = new TreeMap<>(topicConfigs);
        TopicConfig defaults = TopicConfig.of(broker, Map.of());
        retainLocally(
                configs, defaults, TopicSettings.RETENTION_MS, TopicSettings.LOCAL_RETENTION_MS);
        retainLocally(
                configs,
                defaults,
                TopicSettings.RETENTION_BYTES,
                TopicSettings.LOCAL_RETENTION_BYTES);
        configs.putIfAbsent(TopicSettings.CLEANUP_POLICY.name(), "delete");
        configs.put(TopicSettings.REMOTE_STORAGE_ENABLE.name(), "true");
        return configs;
    }

    private static void retainLocally(
            Map<String, String> configs,
            TopicConfig defaults,
            Setting<Long> total,
            Setting<Long> local) {
        boolean followsTotal = defaults.get(local).equals(local.defaultValue());
        if (configs.putIfAbsent(total.name(), "-1") == null
                && followsTotal
                && defaults.get(total) >= 0) {
            configs.putIfAbsent(local.name(), defaults.get(total).toString());
        }
    }
}
