package dev.odradek.base.logging;

import dev.odradek.base.time.Clock;
import dev.odradek.base.time.TestClock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.slf4j.Logger;
import org.slf4j.event.Level;
import org.slf4j.event.SubstituteLoggingEvent;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.SubstituteLogger;

/// A logger that records its events, and a clock that the test advances.
final class RecordedLog {
    private final Queue<SubstituteLoggingEvent> events = new ArrayDeque<>();
    private final TestClock clock = new TestClock();

    Logger logger() {
        return new SubstituteLogger("test", events, false);
    }

    Clock clock() {
        return clock;
    }

    void advanceMs(long ms) {
        clock.advanceMs(ms);
    }

    List<Throwable> causes() {
        return events.stream().map(SubstituteLoggingEvent::getThrowable).toList();
    }

    /// Returns the messages of one level, and discards all events.
    List<String> take(Level level) {
        List<String> messages =
                events.stream()
                        .filter(event -> event.getLevel() == level)
                        .map(event ->
                                MessageFormatter.basicArrayFormat(
                                        event.getMessage(), event.getArgumentArray()))
                        .toList();
        events.clear();
        return messages;
    }
}
