package dev.odradek.log;

import java.io.IOException;

/// Thrown when a repair cannot proceed although the disk works. The message is for the operator.
final class RepairException extends IOException {
    RepairException(String reason) {
        super(reason);
    }
}
