package dev.odradek.base.measure;

import dev.odradek.base.check.Invariant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import javax.management.ObjectName;

/// The MBean name pattern shared by the metrics of one kind, such as
/// `kafka.log:type=Log,name=Size,topic=*,partition=*`.
///
/// @param domain the JMX domain
/// @param type the value of the key `type`
/// @param name the value of the key `name`, or empty if the MBean has no such key, as when its
///   attributes are separate metrics
/// @param keys the remaining keys in Kafka's order, whose values distinguish the metrics
public record MetricName(String domain, String type, String name, List<String> keys)
        implements Comparable<MetricName> {
    private static final String ANY = "*";
    private static final String TYPE = "type=";
    private static final String NAME = "name=";

    /// Matches the key values that Kafka leaves unquoted in an MBean name.
    private static final Pattern PLAIN = Pattern.compile("[\\w\\-%. \t]*");

    /// A parsed name.
    ///
    /// @param values the values of the keys, or empty if all are wildcards
    record Parsed(MetricName name, List<String> values) {}

    /// @param text a name with `type` first, then an optional `name`; the remaining keys either all
    ///   have values or are all `*`
    static Parsed parse(String text) {
        int colon = text.indexOf(':');
        var parts = new ArrayList<>(List.of(text.substring(colon + 1).split(",", -1)));
        String first = parts.removeFirst();
        Invariant.check(first.startsWith(TYPE), "metric %s has no type", text);
        boolean isNamed = !parts.isEmpty() && parts.getFirst().startsWith(NAME);
        String name = isNamed ? parts.removeFirst().substring(NAME.length()) : "";
        var keys = new ArrayList<String>();
        var values = new ArrayList<String>();
        for (String part : parts) {
            int equals = part.indexOf('=');
            keys.add(part.substring(0, equals));
            String value = part.substring(equals + 1);
            if (!value.equals(ANY)) {
                values.add(value);
            }
        }
        Invariant.check(
                values.isEmpty() || values.size() == keys.size(),
                "metric %s mixes wildcards and values",
                text);
        return new Parsed(
                new MetricName(
                        text.substring(0, colon),
                        first.substring(TYPE.length()),
                        name,
                        List.copyOf(keys)),
                List.copyOf(values));
    }

    /// Sorts names without keys first.
    private static final Comparator<MetricName> ORDER =
            Comparator.comparing(MetricName::domain)
                    .thenComparing(MetricName::type)
                    .thenComparing(MetricName::name)
                    .thenComparing(name -> String.join(",", name.keys()));

    MetricName withoutKeys() {
        return new MetricName(domain, type, name, List.of());
    }

    @Override
    public int compareTo(MetricName other) {
        return ORDER.compare(this, other);
    }

    /// Returns the MBean name for these values of [#keys()].
    public String beanName(List<String> values) {
        var text = new StringBuilder(domain).append(":type=").append(type);
        if (!name.isEmpty()) {
            text.append(",name=").append(name);
        }
        for (int i = 0; i < keys.size(); i++) {
            text.append(',').append(keys.get(i)).append('=').append(quoteIfNeeded(values.get(i)));
        }
        return text.toString();
    }

    private static String quoteIfNeeded(String value) {
        return PLAIN.matcher(value).matches() ? value : ObjectName.quote(value);
    }

    @Override
    public String toString() {
        return beanName(keys.stream().map(_ -> ANY).toList()).replace("\"\\*\"", ANY);
    }
}
