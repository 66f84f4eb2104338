package dev.odradek.broker.mirror.cluster;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.regex.PatternSyntaxException;
import java.util.stream.Collectors;

/// The topics or groups that a command works on: those whose whole name matches an included list,
/// and no excluded one.
public record Selection(List<Names> included, List<Names> excluded) implements Predicate<String> {
    public static final Selection ALL = of(".*");

    /// A comma-separated list of regular expressions. A comma that is escaped or in brackets
    /// belongs to its expression.
    ///
    /// @param whole the text as one expression. It is matched too, because a group ID may contain a
    ///   comma
    public record Names(Pattern whole, List<Pattern> items) {
        /// @throws PatternSyntaxException if the text or an item is not a regular expression
        public static Names parse(String text) {
            Pattern whole = Pattern.compile(text);
            var items = new ArrayList<Pattern>();
            var item = new StringBuilder();
            for (String part : text.split(",", -1)) {
                item.append(part);
                if (compiles(item.toString()) && !isQuoting(item)) {
                    if (!item.toString().isBlank()) {
                        items.add(Pattern.compile(item.toString().strip()));
                    }
                    item.setLength(0);
                } else {
                    item.append(',');
                }
            }
            return new Names(whole, items.isEmpty() || !item.isEmpty() ? List.of(whole) : items);
        }

        private static boolean compiles(String text) {
            try {
                var _ = Pattern.compile(text.strip());
                return true;
            } catch (PatternSyntaxException _) {
                return false;
            }
        }

        /// Whether the text ends inside a quotation, which is valid without its closing `\E`.
        private static boolean isQuoting(StringBuilder text) {
            return text.lastIndexOf("\\Q") > text.lastIndexOf("\\E");
        }

        boolean matches(String name) {
            return whole.matcher(name).matches()
                    || items.stream().anyMatch(item -> item.matcher(name).matches());
        }

        private List<Pattern> unmatched(Collection<String> names) {
            return names.stream().anyMatch(whole.asMatchPredicate())
                    ? List.of()
                    : items.stream()
                            .filter(item -> names.stream().noneMatch(item.asMatchPredicate()))
                            .toList();
        }

        @Override
        public String toString() {
            return whole.pattern();
        }
    }

    /// Returns the selection of one list, without exclusions.
    public static Selection of(String names) {
        return new Selection(List.of(Names.parse(names)), List.of());
    }

    @Override
    public boolean test(String name) {
        return included.stream().anyMatch(each -> each.matches(name)) && !excludes(name);
    }

    /// Whether the user has excluded this name, as opposed to not having included it.
    public boolean excludes(String name) {
        return excluded.stream().anyMatch(each -> each.matches(name));
    }

    /// Returns the included expressions that match none of these names, and so may be mistyped.
    public List<String> unmatched(Collection<String> names) {
        return included.stream()
                .flatMap(each -> each.unmatched(names).stream())
                .map(Pattern::pattern)
                .toList();
    }

    @Override
    public String toString() {
        return join(included) + (excluded.isEmpty() ? "" : " except " + join(excluded));
    }

    private static String join(List<Names> lists) {
        return lists.stream().map(Names::toString).collect(Collectors.joining(","));
    }
}
