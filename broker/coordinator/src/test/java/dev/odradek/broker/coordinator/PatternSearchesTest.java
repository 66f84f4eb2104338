package dev.odradek.broker.coordinator;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.QueueClosedException;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.MeteredText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.coordinator.PatternSearches.Aborted;
import dev.odradek.broker.coordinator.PatternSearches.Found;
import dev.odradek.broker.coordinator.PatternSearches.Rejected;
import dev.odradek.broker.coordinator.PatternSearches.Result;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// The clock advances whenever it is read, so each name and each check during a match takes a step.
class PatternSearchesTest implements Clock, Tasks {
    private final Pool shared = new Pool();
    private final Pool slow = new Pool();
    private final PatternSearches searches = new PatternSearches(shared, this, this);
    private long stepMs = 1;
    private long nowMs;

    @Test
    void searchOfManyNamesLetsOthersTakeTurns() {
        List<Result> many = search("t.*7", names(1_000));
        List<Result> few = search("t.", names(2));

        shared.runOne();
        shared.runOne();

        assertThat(few).containsExactly(new Found(Set.of("t0", "t1")));
        assertThat(many).isEmpty();
        shared.runAll();
        assertThat(((Found) many.getFirst()).names()).hasSize(100);
    }

    static List<String> expensivePatterns() {
        return List.of("\\pL|".repeat(200) + "t0", "(?:a{0,1000}){20}t0");
    }

    @ParameterizedTest
    @MethodSource("expensivePatterns")
    void expensivePatternIsNeverMatchedOnTheSharedWorkers(String regex) {
        List<Result> result = search(regex, names(2));

        shared.runAll();
        assertThat(result).isEmpty();

        slow.runAll();
        assertThat(result).containsExactly(new Found(Set.of("t0")));
    }

    @Test
    void slowMatchLeavesTheSharedWorkersAndIsRepeated() {
        String name = nameWithChecks(100);
        List<Result> result = search("t*", List.of("t", name, "u", "tt"));

        shared.runAll();
        assertThat(result).isEmpty();
        assertThat(nowMs).isLessThan(50);

        slow.runAll();
        assertThat(result).containsExactly(new Found(Set.of("t", name, "tt")));
    }

    @Test
    void rejectsSearchThatTakesOverAMinute() {
        stepMs = 10;
        List<Result> oneName = search("t*", List.of(nameWithChecks(7_000)));
        List<Result> manyNames = search("t*", names(7_000));

        runAll();

        var rejected = new Rejected("matching takes over a minute; simplify it");
        assertThat(oneName).containsExactly(rejected);
        assertThat(manyNames).containsExactly(rejected);
    }

    @Test
    void turnsAndInterruptionsDoNotChangeTheResult() {
        var random = new Random(3);
        for (int run = 0; run < 50; run++) {
            stepMs = random.nextInt(15);
            List<String> names =
                    random.ints(random.nextInt(100), 0, 12 * MeteredText.READS_PER_CHECK)
                            .mapToObj("t"::repeat)
                            .toList();
            List<Result> result = search("(tt)*", names);

            runAll();

            Set<String> even =
                    names.stream().filter(it -> it.length() % 2 == 0).collect(Collectors.toSet());
            assertThat(result).containsExactly(new Found(even));
        }
    }

    @Test
    void rejectsInvalidExpressionWithoutNames() {
        List<Result> result = search("(", List.of());

        runAll();

        assertThat(result).containsExactly(new Rejected("missing closing )"));
    }

    @Test
    void closingAbortsWaitingAndLaterSearches() {
        List<Result> waiting = search("t.*", names(1_000));
        shared.runOne();

        searches.close();
        shared.close();

        assertThat(waiting).containsExactly(new Aborted());
        assertThat(search("t", names(1))).containsExactly(new Aborted());
    }

    private List<Result> search(String regex, List<String> names) {
        var results = new ArrayList<Result>();
        searches.search(regex, names, results::add);
        return results;
    }

    private void runAll() {
        shared.runAll();
        slow.runAll();
    }

    private static List<String> names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "t" + i).toList();
    }

    private static String nameWithChecks(int checks) {
        return "t".repeat(checks * MeteredText.READS_PER_CHECK);
    }

    @Override
    public long wallMs() {
        return nowMs;
    }

    @Override
    public long nanoTime() {
        nowMs += stepMs;
        return TimeUnit.MILLISECONDS.toNanos(nowMs);
    }

    @Override
    public TaskQueue queue(String name, int capacity) {
        throw new UnsupportedOperationException();
    }

    @Override
    public WorkerPool pool(String name, int threads) {
        return slow;
    }

    /// Runs its tasks in order, when the test says so.
    private static final class Pool implements WorkerPool {
        private final ArrayDeque<Runnable> tasks = new ArrayDeque<>();
        private boolean isClosed;

        void runOne() {
            tasks.remove().run();
        }

        void runAll() {
            while (!tasks.isEmpty()) {
                runOne();
            }
        }

        @Override
        public String name() {
            return "test";
        }

        @Override
        public void execute(Runnable task) {
            if (isClosed) {
                throw new QueueClosedException(name());
            }
            tasks.add(task);
        }

        @Override
        public void close() {
            isClosed = true;
            runAll();
        }
    }
}
