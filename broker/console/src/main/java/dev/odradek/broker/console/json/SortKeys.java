package dev.odradek.broker.console.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The columns by which a list can be sorted. Unknown values come last in both directions, and
/// equal elements keep their order.
///
/// Not modified after it is built, and then thread-safe.
public final class SortKeys<T> {
    private final Map<String, BiFunction<List<T>, Boolean, List<T>>> sorters =
            new LinkedHashMap<>();

    private record Keyed<T, K>(T element, @Nullable K key) {}

    /// Adds a column.
    ///
    /// @param name the value of the request's `sort` parameter
    /// @param key called once for each element; returns null if the value is unknown
    public <K extends Comparable<K>> SortKeys<T> with(String name, Function<T, @Nullable K> key) {
        sorters.put(name, (elements, isDescending) -> sort(elements, key, isDescending));
        return this;
    }

    /// @throws ConsoleException if there is no such column
    List<T> sort(List<T> elements, String name, boolean isDescending) {
        var sorter = sorters.get(name);
        if (sorter == null) {
            throw ConsoleException.badRequest(
                    "sort must be one of " + String.join(", ", sorters.keySet()));
        }
        return sorter.apply(elements, isDescending);
    }

    private static <T, K extends Comparable<K>> List<T> sort(
            List<T> elements, Function<T, @Nullable K> key, boolean isDescending) {
        var keyed = new ArrayList<Keyed<T, K>>(elements.size());
        elements.forEach(each -> keyed.add(new Keyed<>(each, key.apply(each))));
        Comparator<K> order = isDescending ? Comparator.reverseOrder() : Comparator.naturalOrder();
        keyed.sort(Comparator.comparing(Keyed::key, Comparator.nullsLast(order)));
        return keyed.stream().map(Keyed::element).toList();
    }
}
