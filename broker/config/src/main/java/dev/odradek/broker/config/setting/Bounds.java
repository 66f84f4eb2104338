package dev.odradek.broker.config.setting;

import dev.odradek.base.text.LinearPattern;
import java.time.Duration;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/// Restricts the valid values of a setting within its type. Source: the validators in Kafka's
/// ConfigDef and next to the setting definitions.
public sealed interface Bounds {
    /// Returns whether a non-null value of the setting's type is valid.
    boolean accepts(Object value);

    /// Describes the rule as a phrase that follows the type's description; empty if every value is
    /// valid.
    String rule();

    /// Returns the normalized value. For example, [Distinct] drops duplicate list entries.
    default Object normalize(Object value) {
        return value;
    }

    /// Returns why an accepted value cannot be what the user meant, or null. Nodes still use such a
    /// value, but an update cannot set it.
    default @Nullable String mistake(Object value) {
        return null;
    }

    /// Returns the valid value nearest to an invalid one, or null if there is no such value.
    default @Nullable Object nearest(Object value) {
        return null;
    }

    record Any() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return true;
        }

        @Override
        public String rule() {
            return "";
        }
    }

    record AtLeast(Number min) implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return !(((Number) value).doubleValue() < min.doubleValue());
        }

        @Override
        public Object nearest(Object value) {
            return min;
        }

        @Override
        public String rule() {
            return "at least " + min;
        }
    }

    record Between(Number min, Number max) implements Bounds {
        @Override
        public boolean accepts(Object value) {
            double number = ((Number) value).doubleValue();
            return !(number < min.doubleValue() || number > max.doubleValue());
        }

        @Override
        public Object nearest(Object value) {
            return ((Number) value).doubleValue() < min.doubleValue() ? min : max;
        }

        @Override
        public String rule() {
            return "from " + min + " to " + max;
        }
    }

    /// A range plus one special value outside it, such as the gzip levels plus the value that
    /// selects the library's default level.
    record BetweenOr(int min, int max, int otherwise) implements Bounds {
        @Override
        public boolean accepts(Object value) {
            int number = (Integer) value;
            return number == otherwise || (number >= min && number <= max);
        }

        @Override
        public String rule() {
            return "from " + min + " to " + max + ", or " + otherwise;
        }
    }

    record OneOf(List<String> words, boolean caseSensitive) implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return caseSensitive
                    ? words.contains(value)
                    : words.contains(value.toString().toUpperCase(Locale.ROOT));
        }

        @Override
        public String rule() {
            return "one of " + String.join(", ", words);
        }
    }

    record NonEmptyText() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return !value.toString().isEmpty();
        }

        @Override
        public String rule() {
            return "not empty";
        }
    }

    /// A list of non-empty entries. Duplicates are dropped. Source: Kafka ConfigDef.parseValue.
    ///
    /// @param words the allowed entries; empty allows all
    /// @param emptyAllowed whether the list may be empty
    record Distinct(List<String> words, boolean emptyAllowed) implements Bounds {
        @Override
        public boolean accepts(Object value) {
            List<?> entries = (List<?>) value;
            return (emptyAllowed || !entries.isEmpty())
                    && !entries.contains("")
                    && (words.isEmpty() || words.containsAll(entries));
        }

        @Override
        public Object normalize(Object value) {
            return ((List<?>) value).stream().distinct().toList();
        }

        @Override
        public String rule() {
            return (words.isEmpty() ? "" : "chosen from " + String.join(", ", words) + ", ")
                    + (emptyAllowed
                            ? "with no empty entries"
                            : "with at least one entry and no empty entries");
        }
    }

    /// `partition:broker` pairs, or `*`.
    record ThrottledReplicas() implements Bounds {
        private static final Pattern PAIR_OR_NOTHING = Pattern.compile("([0-9]+:[0-9]+)?");

        @Override
        public boolean accepts(Object value) {
            List<String> entries =
                    ((List<?>) value).stream().map(entry -> entry.toString().trim()).toList();
            return String.join("", entries).equals("*")
                    || entries.stream().allMatch(entry -> PAIR_OR_NOTHING.matcher(entry).matches());
        }

        @Override
        public String rule() {
            return "containing partition:broker pairs, or * for all replicas";
        }
    }

    /// The initial position of a share group: `earliest`, `latest` or, for example,
    /// `by_duration:PT1H`.
    record ShareOffsetReset() implements Bounds {
        private static final String BY_DURATION = "by_duration:";

        @Override
        public boolean accepts(Object value) {
            String text = value.toString();
            if (!text.toLowerCase(Locale.ROOT).startsWith(BY_DURATION)) {
                return text.equals("earliest") || text.equals("latest");
            }
            try {
                return !Duration.parse(text.substring(BY_DURATION.length())).isNegative();
            } catch (DateTimeParseException _) {
                return false;
            }
        }

        @Override
        public String rule() {
            return "earliest, latest, or by_duration: followed by a non-negative ISO 8601"
                    + " duration";
        }
    }

    /// Broker IDs.
    record BrokerIds() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return ((List<?>) value)
                    .stream()
                            .map(entry -> SettingType.INT.parse(entry.toString()))
                            .allMatch(id -> id instanceof Integer number && number >= 0);
        }

        @Override
        public String rule() {
            return "containing broker IDs";
        }
    }

    /// A list of topic names, or prefixes that end with `*`.
    record TopicsOrPrefixes() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return ((List<?>) value)
                    .stream().allMatch(entry -> entry.toString().matches("[\\w.-]*\\*?"));
        }

        @Override
        public String rule() {
            return "containing topic names, or prefixes that end with *";
        }
    }

    /// A [LinearPattern].
    record Regex() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            // The default is empty, so the library is not loaded at startup.
            if (value.equals("")) {
                return true;
            }
            try {
                LinearPattern.compile(value.toString());
                return true;
            } catch (LinearPattern.RejectedException _) {
                return false;
            }
        }

        @Override
        public String rule() {
            return "a regular expression in RE2 syntax of moderate size";
        }

        /// The patterns select topics, whose names have no commas.
        @Override
        public @Nullable String mistake(Object value) {
            return value.toString().replaceAll("\\{[\\d,]*}", "").contains(",")
                    ? "it is a regular expression and not a list, so separate topics with |"
                    : null;
        }
    }

    /// `id@host:port` entries.
    record Voters() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return ((List<?>) value)
                    .stream().allMatch(entry -> Voter.parse(entry.toString()).isPresent());
        }

        @Override
        public String rule() {
            return "containing id@host:port entries";
        }
    }

    /// `host:port` entries.
    record HostPorts() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return ((List<?>) value)
                    .stream().allMatch(entry -> HostPort.parse(entry.toString()).isPresent());
        }

        @Override
        public String rule() {
            return "containing host:port entries";
        }
    }

    /// [PartitionRange] entries.
    record PartitionRanges() implements Bounds {
        @Override
        public boolean accepts(Object value) {
            return ((List<?>) value)
                    .stream().allMatch(entry -> PartitionRange.parse(entry.toString()).isPresent());
        }

        @Override
        public String rule() {
            return "containing topicId:partition:firstOffset-lastOffset entries";
        }
    }
}
