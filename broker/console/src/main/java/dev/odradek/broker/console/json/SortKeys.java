package dev.odradek.broker.console.json;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The columns by which a list can be sorted. Unknown values come last in both directions, and
/// equal elements keep their order.
///
/// Not modified after it is built, and then thread-safe.
public final class SortKeys<T> {
    private final Map<String, Column<T, ?>> columns = new LinkedHashMap<>();

    private record Keyed<T, K>(T element, @Nullable K key) {}

    /// Adds a column.
    ///
    /// @param name the value of the request's `sort` parameter
    /// @param key returns null if the value is unknown
    public <K extends Comparable<K>> SortKeys<T> with(String name, Function<T, @Nullable K> key) {
        columns.put(name, new Column<T, K>(key));
        return this;
    }

    /// @throws ConsoleException if there is no such column
    List<T> sort(List<T> elements, String name, boolean isDescending) {
        return column(name).sort(elements, isDescending);
    }

    /// Unlike [#sort], the comparator computes the keys for each comparison.
    Comparator<T> comparator(String name, boolean isDescending) {
        return column(name).comparator(isDescending);
    }

    private Column<T, ?> column(String name) {
        Column<T, ?> column = columns.get(name);
        if (column == null) {
            throw ConsoleException.badRequest(
                    "sort must be one of " + String.join(", ", columns.keySet()));
        }
        return column;
    }

    private record Column<T, K extends Comparable<K>>(Function<T, @Nullable K> key) {
        List<T> sort(List<T> elements, boolean isDescending) {
            var keyed = new ArrayList<Keyed<T, K>>(elements.size());
            elements.forEach(each -> keyed.add(new Keyed<>(each, key.apply(each))));
            keyed.sort(Comparator.comparing(Keyed::key, order(isDescending)));
            return keyed.stream().map(Keyed::element).toList();
        }

        Comparator<T> comparator(boolean isDescending) {
            return Comparator.comparing(key, order(isDescending));
        }

        private Comparator<@Nullable K> order(boolean isDescending) {
            Comparator<K> order =
                    isDescending ? Comparator.reverseOrder() : Comparator.naturalOrder();
            return Comparator.nullsLast(order);
        }
    }
}
