package dev.odradek.broker.coordinator;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.task.Tasks;
import dev.odradek.base.task.WorkerPool;
import dev.odradek.base.text.LinearPattern;
import dev.odradek.base.text.MeteredText;
import dev.odradek.base.text.PatternCost;
import dev.odradek.base.time.Clock;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Compiles the regular expressions of clients, and matches names against them, so that no
/// expression delays a coordinator or the ordinary expressions of other clients.
///
/// Searches take turns on the shared workers. One that cannot keep to a short turn, because its
/// compilation or a single match is slow, moves to a thread that runs only such searches.
///
/// Thread-safe.
public final class PatternSearches implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(PatternSearches.class);
    private static final BugLog bugs = new BugLog(LOG);

    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    /// A larger pattern could exceed a turn between two checks of its [MeteredText].
    private static final int SHARED_INSTRUCTIONS_MAX = 10_000;

    /// Long enough to justify the slowest compilation, which each turn repeats.
    private static final long SLOW_TURN_NANOS = TimeUnit.SECONDS.toNanos(1);

    /// The limit for all turns of a search. An ordinary one needs under a second for 100,000 names.
    private static final long SEARCH_NANOS_MAX = TimeUnit.MINUTES.toNanos(1);

    /// The outcome of a search.
    public sealed interface Result {}

    /// @param names the names that match in full; owned by the receiver
    public record Found(Set<String> names) implements Result {}

    /// The expression is invalid or too expensive.
    ///
    /// @param reason a phrase for the client
    public record Rejected(String reason) implements Result {}

    /// The node is shutting down, or has logged an internal error.
    public record Aborted() implements Result {}

    private final WorkerPool workers;
    private final WorkerPool slowWorker;
    private final Clock clock;
    private volatile boolean isClosed;

    /// @param workers the shared workers; owned by the caller
    public PatternSearches(WorkerPool workers, Tasks tasks, Clock clock) {
        this.workers = workers;
        this.slowWorker = tasks.pool("slow-pattern", 1);
        this.clock = clock;
    }

    /// Finds the names that match an expression in RE2 syntax.
    ///
    /// @param names immutable; empty to only validate the expression
    /// @param onResult called once, on any thread
    public void search(String regex, Iterable<String> names, Consumer<Result> onResult) {
        new Search(regex, names.iterator(), onResult).enqueue();
    }

    @Override
    public void close() {
        isClosed = true;
        slowWorker.close(WorkerPool.CLOSE_TIMEOUT_MS);
    }

    private static boolean fitsSharedTurn(PatternCost cost) {
        return cost.micros() * 1_000 <= TURN_NANOS
                && cost.instructions() <= SHARED_INSTRUCTIONS_MAX;
    }

    /// Interrupts a match.
    private static final class OverrunException extends RuntimeException {
        private static final long serialVersionUID = 1;

        OverrunException() {
            super(null, null, false, false);
        }
    }

    /// A waiting search holds no compiled pattern, because a short expression can take megabytes.
    @OwnedBy("the thread that runs its turn")
    private final class Search {
        private final String regex;
        private final Iterator<String> names;
        private final Consumer<Result> onResult;
        private final Set<String> found = new HashSet<>();

        /// Null before the first turn, because the estimate is too slow for the caller's thread.
        private @Nullable PatternCost cost;

        /// The name whose match was interrupted, if any.
        private @Nullable String pending;

        private boolean isSlow;
        private long nanosLeft = SEARCH_NANOS_MAX;

        Search(String regex, Iterator<String> names, Consumer<Result> onResult) {
            this.regex = regex;
            this.names = names;
            this.onResult = onResult;
        }

        void enqueue() {
            if (!(isSlow ? slowWorker : workers).tryExecute(this::takeTurn)) {
                onResult.accept(new Aborted());
            }
        }

        private void takeTurn() {
            long startNanos = clock.nanoTime();
            Result result = isClosed ? new Aborted() : advance();
            nanosLeft -= clock.nanoTime() - startNanos;
            if (result != null) {
                onResult.accept(result);
            } else if (nanosLeft <= 0) {
                onResult.accept(new Rejected("matching takes over a minute; simplify it"));
            } else {
                enqueue();
            }
        }

        /// @return null if the search needs another turn
        private @Nullable Result advance() {
            try {
                if (cost == null) {
                    cost = PatternCost.of(regex);
                }
                if (!isSlow && !fitsSharedTurn(cost)) {
                    isSlow = true;
                    return null;
                }
                return matchUntilEndOfTurn(LinearPattern.compile(cost)) ? new Found(found) : null;
            } catch (OverrunException _) {
                isSlow = true;
                return null;
            } catch (LinearPattern.RejectedException e) {
                return new Rejected(e.reason());
            } catch (RuntimeException | LinkageError | VirtualMachineError e) {
                bugs.report("matching names against a regular expression", e);
                return new Aborted();
            }
        }

        /// @return whether all names have been matched
        private boolean matchUntilEndOfTurn(LinearPattern pattern) {
            long startNanos = clock.nanoTime();
            long turnNanos = isSlow ? SLOW_TURN_NANOS : TURN_NANOS;
            long overrunNanos = isSlow ? nanosLeft : 2 * turnNanos;
            var text =
                    new MeteredText(() -> {
                        if (isClosed || clock.nanoTime() - startNanos > overrunNanos) {
                            throw new OverrunException();
                        }
                    });
            while (pending != null || names.hasNext()) {
                if (clock.nanoTime() - startNanos > turnNanos) {
                    return false;
                }
                String name = pending == null ? names.next() : pending;
                pending = name;
                if (pattern.matches(text.of(name))) {
                    found.add(name);
                }
                pending = null;
            }
            return true;
        }
    }
}
