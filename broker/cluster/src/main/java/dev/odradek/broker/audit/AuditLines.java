package dev.odradek.broker.audit;

import dev.odradek.base.logging.RateLimitedLog;
import dev.odradek.base.text.LogText;
import dev.odradek.base.time.Clock;
import dev.odradek.broker.dispatch.RequestContext;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.slf4j.Logger;

/// Turns a completed request into the lines that are worth logging.
///
/// Changes that took effect are logged in full. Rejections need no permission, so they are limited,
/// as are the requests that applications repeat ([RequestSeries]). DEBUG lifts all limits.
///
/// Thread-safe.
final class AuditLines {
    static final int REJECTIONS_MAX = 20;
    static final int COMMITS_MAX = 1_000;
    static final long INTERVAL_MS = TimeUnit.MINUTES.toMillis(10);

    /// @param output writes the text, unless a limit suppresses it
    record Line(String text, Consumer<String> output) {
        void write() {
            output.accept(text);
        }
    }

    private final Logger log;
    private final RequestSeries series;
    private final RateLimitedLog rejections;
    private final RateLimitedLog commits;

    AuditLines(Logger log, Clock clock) {
        this.log = log;
        this.series = new RequestSeries(clock);
        this.rejections = RateLimitedLog.perInterval(log, clock, REJECTIONS_MAX, INTERVAL_MS);
        this.commits = RateLimitedLog.perInterval(log, clock, COMMITS_MAX, INTERVAL_MS);
    }

    /// Passes the lines to `out` one at a time, so that those of a large request take no memory.
    void format(ChangeSet set, Consumer<Line> out) {
        set.byOutcome()
                .forEach((outcome, changes) -> {
                    var text = new AuditText(set, outcome, changes);
                    boolean isLimited = !log.isDebugEnabled();
                    if (isLimited && !ChangeSet.mayHaveTakenEffect(outcome)) {
                        String subject = set.action() + " " + outcome;
                        out.accept(new Line(text.summary(), limited(rejections, set, subject)));
                    } else if (isLimited && set.routine() instanceof ChangeSet.Routine kind) {
                        formatRoutine(set, kind, changes, text, out);
                    } else {
                        text.forEachLine(line -> out.accept(new Line(line, log::info)));
                    }
                });
    }

    private void formatRoutine(
            ChangeSet set,
            ChangeSet.Routine kind,
            List<ChangeSet.Change> changes,
            AuditText text,
            Consumer<Line> out) {
        long number = series.admit(set.context().connection(), kind, changes);
        if (number == RequestSeries.OMITTED) {
            return;
        }
        String note =
                number < RequestSeries.LOGGED_FIRST
                        ? ""
                        : " (request " + number + " of a series that is now logged once an hour)";
        // An application that uses a new group for each task never forms a series. The start of the
        // client ID, such as "consumer" or "adminclient", keeps it from using up a tool's limit.
        String client = LogText.quoted(set.context().clientId().split("-", 2)[0]);
        Consumer<String> output = kind.group() == null ? log::info : limited(commits, set, client);
        text.forEachLine(line -> out.accept(new Line(line + note, output)));
    }

    /// Each principal and address has its own limit, so that no client can hide another's lines.
    private static Consumer<String> limited(RateLimitedLog limit, ChangeSet set, String subject) {
        RequestContext context = set.context();
        String key = Actor.of(context.principal(), context.clientAddress()) + " " + subject;
        return line -> limit.info(key, () -> line);
    }
}
