package dev.odradek.compat.monitoring;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Shortens a list of metrics, most of which exist once for each API.
public final class MetricLines {
    private static final Pattern API = Pattern.compile("request=(\\w+)");

    private MetricLines() {}

    /// Sorts the lines, and merges those that differ only in their API into one line with
    /// `request=*`, followed by the names of the APIs.
    public static List<String> mergeApis(Collection<String> lines) {
        Map<String, Set<String>> apis = new TreeMap<>();
        for (String line : lines) {
            Matcher api = API.matcher(line);
            if (api.find()) {
                String any = line.replaceAll("(request[=.])" + api.group(1) + "\\b", "$1*");
                apis.computeIfAbsent(any, _ -> new TreeSet<>()).add(api.group(1));
            } else {
                apis.put(line, Set.of());
            }
        }
        return apis.entrySet().stream().map(each -> line(each.getKey(), each.getValue())).toList();
    }

    private static String line(String metric, Set<String> apis) {
        return apis.isEmpty() ? metric : metric + " for " + String.join(" ", apis);
    }
}
