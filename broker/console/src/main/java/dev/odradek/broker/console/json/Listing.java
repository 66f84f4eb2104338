package dev.odradek.broker.console.json;

import dev.odradek.wire.json.JsonObject;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.PriorityQueue;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// The search, sort and paging parameters of a list request.
///
/// @param search the lower-case text that names must contain; empty matches all
/// @param after the `next` value of the previous page; null for the first page
/// @param sort the column to sort by; null for the list's default order
public record Listing(
        String search,
        @Nullable String after,
        int limit,
        @Nullable String sort,
        boolean isDescending) {
    static final int LIMIT_MAX = 1_000;
    private static final int DEFAULT_LIMIT = 100;

    public static Listing of(Input input) {
        String search = input.textOrNull("search");
        return new Listing(
                search == null ? "" : search.toLowerCase(Locale.ROOT),
                input.textOrNull("after"),
                input.count("limit", 1, LIMIT_MAX, DEFAULT_LIMIT),
                input.textOrNull("sort"),
                input.flag("descending"));
    }

    public boolean matches(String name) {
        return search.isEmpty() || name.toLowerCase(Locale.ROOT).contains(search);
    }

    /// Returns all results in the requested order, or unchanged if none was requested. The pages of
    /// a sorted list are numbered as by [#pageByIndex].
    ///
    /// @throws ConsoleException if the requested column is not among `keys`
    public <T> List<T> sorted(List<T> found, SortKeys<T> keys) {
        return sort == null ? found : keys.sort(found, sort, isDescending);
    }

    /// Returns the elements that [#page] would include.
    public <T> List<T> shown(List<T> found, Function<T, String> name) {
        return shownAfter(found, each -> isAfter(name.apply(each)));
    }

    /// Like [#shown], for results that are not sorted by name.
    public <T> List<T> shownAfter(List<T> found, Predicate<T> isAfter) {
        return sort == null
                ? found.stream().filter(isAfter).limit(limit).toList()
                : shownByIndex(found);
    }

    private boolean isAfter(String name) {
        return after == null || name.compareTo(after) > 0;
    }

    /// Builds one page of the results.
    ///
    /// @param found the results, sorted by name and then by [#sorted]
    /// @param write called only for the elements on the page
    public <T> JsonObject page(List<T> found, Function<T, String> name, Function<T, ?> write) {
        return page(found, name, each -> isAfter(name.apply(each)), write);
    }

    /// Builds one page of results that are not sorted by name.
    ///
    /// @param isAfter tests whether an element comes after the previous page
    public <T> JsonObject page(
            List<T> found, Function<T, String> name, Predicate<T> isAfter, Function<T, ?> write) {
        if (sort != null) {
            return pageByIndex(found, write);
        }
        int from = 0;
        while (from < found.size() && !isAfter.test(found.get(from))) {
            from++;
        }
        return page(found, from, to -> name.apply(found.get(to - 1)), write);
    }

    /// Builds one page of results that have no names; `next` is the number of elements before the
    /// next page.
    public <T> JsonObject pageByIndex(List<T> found, Function<T, ?> write) {
        return page(found, skipped(found.size()), String::valueOf, write);
    }

    /// Like [#pageByIndex] after [#sorted], but keeps and sorts only the results up to the end of
    /// the page.
    ///
    /// @param defaultOrder a total order, which also breaks the ties of a column
    public <T> JsonObject pageOfUnsorted(
            Stream<T> found, Comparator<T> defaultOrder, SortKeys<T> keys, Function<T, ?> write) {
        Comparator<T> order =
                sort == null
                        ? defaultOrder
                        : keys.comparator(sort, isDescending).thenComparing(defaultOrder);
        // One more result shows that there is a next page.
        long needed = 1L + skipped(Integer.MAX_VALUE) + limit;
        var first = new PriorityQueue<T>(order.reversed());
        int total = 0;
        for (Iterator<T> results = found.iterator(); results.hasNext(); total++) {
            T each = results.next();
            if (first.size() < needed) {
                first.add(each);
            } else if (order.compare(each, first.element()) < 0) {
                first.remove();
                first.add(each);
            }
        }
        return pageByIndex(first.stream().sorted(order).toList(), write).with("total", total);
    }

    /// Returns the elements that [#pageByIndex] would include.
    public <T> List<T> shownByIndex(List<T> found) {
        return found.stream().skip(skipped(found.size())).limit(limit).toList();
    }

    private int skipped(int total) {
        try {
            return after == null ? 0 : Math.clamp(Long.parseLong(after), 0, total);
        } catch (NumberFormatException _) {
            throw ConsoleException.badRequest("after must be the next value of the previous page");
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
