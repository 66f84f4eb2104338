package dev.odradek.controller.balance.directory;

import dev.odradek.balance.RunningDirectoryMove;
import dev.odradek.wire.ErrorCode;
import java.util.List;

/// A broker's report of its replica moves between log directories, sent with each heartbeat.
///
/// @param outcomes the orders of the latest heartbeat response that the broker has processed
public record DirectoryMoveReport(List<RunningDirectoryMove> running, List<Outcome> outcomes) {
    public static final DirectoryMoveReport EMPTY = new DirectoryMoveReport(List.of(), List.of());

    /// @param error NONE if the move has started or the order was void
    public record Outcome(DirectoryMoveOrder order, ErrorCode error) {}

    public DirectoryMoveReport {
        running = List.copyOf(running);
        outcomes = List.copyOf(outcomes);
    }
}
