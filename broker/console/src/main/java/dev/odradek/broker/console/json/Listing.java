package dev.odradek.broker.console.json;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/// Which part of a list a visitor wants to see: those with some text in their name, after another
/// one, and no more than so many.
///
/// @param search in lower case; empty for all
/// @param after what `next` was on the page before; null for the first page
public record Listing(String search, @Nullable String after, int limit) {
    static final int LIMIT_MAX = 1_000;
    private static final int USUAL = 100;

    public static Listing of(Input input) {
        String search = input.textOrNull("search");
        return new Listing(
                search == null ? "" : search.toLowerCase(Locale.ROOT),
                input.textOrNull("after"),
                input.count("limit", 1, LIMIT_MAX, USUAL));
    }

    public boolean isFound(String name) {
        return search.isEmpty() || name.toLowerCase(Locale.ROOT).contains(search);
    }

    /// Those that [#page] has.
    public <T> List<T> shown(List<T> found, Function<T, String> name) {
        return found.stream().filter(each -> isAfter(name.apply(each))).limit(limit).toList();
    }

    private boolean isAfter(String name) {
        return after == null || name.compareTo(after) > 0;
    }

    /// The page of what was found.
    ///
    /// @param found in the order of their names
    /// @param write called for those on the page alone
    public <T> JsonObject page(List<T> found, Function<T, String> name, Function<T, ?> write) {
        return page(found, name, each -> isAfter(name.apply(each)), write);
    }

    /// As above, for what has another order than that of its names.
    ///
    /// @param isAfter whether it comes after the page before
    public <T> JsonObject page(
            List<T> found, Function<T, String> name, Predicate<T> isAfter, Function<T, ?> write) {
        int from = 0;
        while (from < found.size() && !isAfter.test(found.get(from))) {
            from++;
        }
        return page(found, from, to -> name.apply(found.get(to - 1)), write);
    }

    /// The page of things without a name of their own: `next` says how many came before.
    public <T> JsonObject byNumber(List<T> found, Function<T, ?> write) {
        return page(found, skipped(found), String::valueOf, write);
    }

    /// Those that [#byNumber] has.
    public <T> List<T> shownByNumber(List<T> found) {
        return found.stream().skip(skipped(found)).limit(limit).toList();
    }

    private int skipped(List<?> found) {
        try {
            return after == null ? 0 : Math.clamp(Long.parseLong(after), 0, found.size());
        } catch (NumberFormatException _) {
            throw Refusal.bad("after has to be what next was on the page before");
        }
    }

    private <T> JsonObject page(
            List<T> found, int from, IntFunction<String> next, Function<T, ?> write) {
        int to = Math.min(found.size(), from + limit);
        List<Object> items = new ArrayList<>(to - from);
        found.subList(from, to).forEach(each -> items.add(write.apply(each)));
        return new JsonObject()
                .with("total", found.size())
                .with("items", items)
                .with("next", to == found.size() ? null : next.apply(to));
    }
}
