package dev.odradek.broker.metrics.text;

import dev.odradek.base.measure.MetricName;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Maps the registry's metrics to Prometheus names. Apache Kafka dashboards expect the names that
/// the JMX exporter derives from Kafka's MBeans, which depend on its rules; two rule sets are
/// widely used. Both map `kafka.server:type=BrokerTopicMetrics` to the prefix
/// `kafka_server_brokertopicmetrics`, and derive the rest from [#rules].
public enum Naming {
    /// The rules shipped with Strimzi.
    ///
    /// | MBean name | attribute | suffix |
    /// | --- | --- | --- |
    /// | `NetworkProcessorAvgIdlePercent` | `Value`, `MeanRate` | `networkprocessoravgidle_percent` |
    /// | `BytesInPerSec` | `Count` | `bytesin_total` |
    /// | any other | `Value` | the MBean name |
    /// | any other | `Count` | the MBean name and `_count_total` |
    /// | any | `99thPercentile` | the MBean name, with `quantile="0.99"` |
    STRIMZI(
            new Rule("(.+)Percent\\w*", "Value", "_percent", SeriesType.GAUGE),
            // The rate is not exported for MBeans with additional keys.
            new Rule("(.+)Percent\\w*", "MeanRate", "_percent", SeriesType.GAUGE, true),
            new Rule("(.+)PerSec\\w*", "Count", "_total", SeriesType.COUNTER),
            new Rule("(.+)", "Value", "", SeriesType.GAUGE),
            new Rule("(.+)", "Count", "_count_total", SeriesType.COUNTER),
            new Rule("(.+)", "(\\d+)thPercentile", "", SeriesType.GAUGE)) {
        private static final Pattern RAFT = Pattern.compile("raft(-channel)?-metrics");

        @Override
        Series ofUnnamed(MetricName kind, String attribute) {
            boolean isJoined =
                    RAFT.matcher(kind.type()).matches()
                            || kind.type().equals("broker-metadata-metrics");
            String type = isJoined ? kind.type().replace("-", "") : kind.type();
            String end = attribute;
            if (attribute.equals("connections")) {
                end += kind.keys().contains("cipher") ? "_tls" : "_software";
            }
            String name = sanitize(kind.domain() + "_" + type + "_" + end);
            boolean isMax = RAFT.matcher(kind.type()).matches() && attribute.endsWith("-max");
            return new Series(
                    isMax ? name + "_total" : name,
                    isMax || attribute.endsWith("-total") ? SeriesType.COUNTER : SeriesType.GAUGE,
                    labels(kind),
                    "",
                    attribute.equals("current-state"));
        }

        @Override
        String label(MetricName kind, String key) {
            return key;
        }
    },

    /// The rules of Confluent's monitoring stacks: names are only lowercased, and topic and request
    /// rates are exported in addition to the counts.
    CONFLUENT(
            new Rule("(.+)", "Value|Count", "", SeriesType.UNTYPED),
            new Rule("(.+)", "(\\d+)thPercentile", "", SeriesType.UNTYPED),
            new Rule("(RequestHandlerAvgIdlePercent)", "OneMinuteRate", "_oneminuterate"),
            new Rule(Naming.WITH_RATES, "OneMinuteRate", "_oneminuterate"),
            new Rule(Naming.WITH_RATES, "FiveMinuteRate", "_fiveminuterate"),
            new Rule(Naming.WITH_RATES, "FifteenMinuteRate", "_fifteenminuterate")) {
        @Override
        @Nullable Series ofNamed(MetricName kind, String attribute) {
            Series found = super.ofNamed(kind, attribute);
            if (found == null
                    || !found.name().endsWith("minuterate")
                    || !kind.type().equals("BrokerTopicMetrics")
                    || !kind.keys().isEmpty()) {
                return found;
            }
            return new Series(found.name() + "_alltopics", found.type(), List.of(), "", false);
        }

        @Override
        Series ofUnnamed(MetricName kind, String attribute) {
            String type = isSocketServer(kind) ? kind.type().replace("-", "") : kind.type();
            String name = sanitize(kind.domain() + "_" + type + "_" + attribute);
            return new Series(
                    name.endsWith("_total")
                            ? name.substring(0, name.length() - "_total".length())
                            : name,
                    SeriesType.GAUGE,
                    labels(kind),
                    "",
                    false);
        }

        @Override
        String label(MetricName kind, String key) {
            String words = isSocketServer(kind) ? key.replaceAll("(?<=[a-z])(?=[A-Z])", "_") : key;
            return words.toLowerCase(Locale.ROOT);
        }

        private static boolean isSocketServer(MetricName kind) {
            return kind.type().equals("socket-server-metrics");
        }
    };

    /// @param name matches the MBean's `name` key; its capturing group becomes part of the series
    ///   name
    /// @param attribute matches the attribute; its capturing group, if any, is a quantile
    /// @param suffix appended to the series name
    /// @param keyless whether the rule applies only to MBeans without additional keys
    private record Rule(
            Pattern name, Pattern attribute, String suffix, SeriesType type, boolean keyless) {
        Rule(String name, String attribute, String suffix) {
            this(name, attribute, suffix, SeriesType.GAUGE);
        }

        Rule(String name, String attribute, String suffix, SeriesType type) {
            this(name, attribute, suffix, type, false);
        }

        Rule(String name, String attribute, String suffix, SeriesType type, boolean keyless) {
            this(Pattern.compile(name), Pattern.compile(attribute), suffix, type, keyless);
        }
    }

    private static final String WITH_RATES =
            "((?:MessagesIn|Bytes(?:In|Out)|(?:TotalProduce|TotalFetch)?Requests)PerSec)";
    private static final Pattern UNSAFE = Pattern.compile("[^a-z0-9:]+");
    private static final Pattern UNSAFE_IN_LABEL = Pattern.compile("[^a-zA-Z0-9]+");

    private final List<Rule> rules;

    Naming(Rule... rules) {
        this.rules = List.of(rules);
    }

    /// Returns the series for an attribute, or null if it is not exported.
    @Nullable Series of(MetricName kind, String attribute) {
        return kind.name().isEmpty() ? ofUnnamed(kind, attribute) : ofNamed(kind, attribute);
    }

    @Nullable Series ofNamed(MetricName kind, String attribute) {
        for (Rule rule : rules) {
            Matcher name = rule.name().matcher(kind.name());
            Matcher shown = rule.attribute().matcher(attribute);
            if (name.matches() && shown.matches() && (!rule.keyless() || kind.keys().isEmpty())) {
                return new Series(
                        sanitize(kind.domain() + "_" + kind.type() + "_" + name.group(1))
                                + rule.suffix(),
                        rule.type(),
                        labels(kind),
                        shown.groupCount() == 0 ? "" : "quantile=\"0." + shown.group(1) + "\"",
                        false);
            }
        }
        return null;
    }

    /// Returns the series for an MBean that has several attributes and no `name` key.
    abstract Series ofUnnamed(MetricName kind, String attribute);

    /// Returns the label name for an MBean key.
    abstract String label(MetricName kind, String key);

    List<String> labels(MetricName kind) {
        return kind.keys().stream()
                .map(key ->
                        switch (key) {
                            case "brokerHost" -> "broker";
                            case "brokerPort" -> LineTemplate.JOINED;
                            default -> UNSAFE_IN_LABEL.matcher(label(kind, key)).replaceAll("_");
                        })
                .toList();
    }

    static String sanitize(String name) {
        return UNSAFE.matcher(name.toLowerCase(Locale.ROOT)).replaceAll("_");
    }
}
