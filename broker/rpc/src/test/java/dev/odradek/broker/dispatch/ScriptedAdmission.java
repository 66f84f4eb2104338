package dev.odradek.broker.dispatch;

/// A fetch quota that a test exhausts.
public final class ScriptedAdmission implements FetchAdmission {
    public State state = State.AVAILABLE;
    public int chargedBytes;

    /// The number of calls of [#isDenied], which each pass over a fetch's partitions makes once.
    public int checks;

    /// Whether and when the quota is exhausted.
    public enum State {
        AVAILABLE,
        EXHAUSTED,
        EXHAUSTED_DURING_READ
    }

    @Override
    public boolean isDenied() {
        checks++;
        return state == State.EXHAUSTED;
    }

    @Override
    public boolean tryCharge(int sizeBytes) {
        if (sizeBytes > 0 && state != State.AVAILABLE) {
            state = State.EXHAUSTED;
            return false;
        }
        chargedBytes += sizeBytes;
        return true;
    }

    @Override
    public void refund(int sizeBytes) {
        chargedBytes -= sizeBytes;
    }
}
