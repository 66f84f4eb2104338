package dev.odradek.broker.console.json;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ListingTest {
    @ParameterizedTest
    @CsvSource({", false", "digit, false", "digit, true"})
    void pagesOfUnsortedResultsEqualThoseOfSortedOnes(String sort, boolean isDescending) {
        var keys = new SortKeys<Integer>().<Integer>with("digit", n -> n % 7 == 0 ? null : n % 10);
        List<Integer> sorted = IntStream.range(0, 50).boxed().toList();
        List<Integer> shuffled = sorted.stream().map(n -> n * 37 % 50).toList();

        for (long after : new long[] {-1, 0, 10, 39, 40, 41, 50, Long.MAX_VALUE}) {
            var listing = new Listing("", Long.toString(after), 10, sort, isDescending);
            assertThat(
                            listing.pageOfUnsorted(
                                    shuffled.stream(), Comparator.naturalOrder(), keys, n -> n))
                    .isEqualTo(listing.pageByIndex(listing.sorted(sorted, keys), n -> n));
        }
    }
}
