package dev.odradek.broker.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.wire.codec.Message;
import org.jspecify.annotations.Nullable;

/// Keeps how a request ended, and sees to it that it ends once.
public final class CaughtReply<R extends Message> implements Responder<R> {
    private @Nullable R response;
    private String end = "waits";
    private String closedFor = "";
    private boolean isFrameFinished;

    /// "waits", "answered", "none" or "closed".
    public String end() {
        return end;
    }

    /// The answer; there must be one.
    public R get() {
        assertThat(end).as(closedFor).isEqualTo("answered");
        if (response == null) {
            throw new AssertionError("no answer");
        }
        return response;
    }

    /// Whether the next request of the connection may start.
    public boolean isFrameReleased() {
        return isFrameFinished || !end.equals("waits");
    }

    @Override
    public FrameProgress frameProgress() {
        return new FrameProgress() {
            @Override
            public void finished() {
                isFrameFinished = true;
            }
        };
    }

    private void end(String how) {
        assertThat(end).isEqualTo("waits");
        end = how;
    }

    @Override
    public void send(R given) {
        end("answered");
        response = given;
    }

    @Override
    public void sendNothing() {
        end("none");
    }

    @Override
    public void closeConnection(String reason) {
        end("closed");
        closedFor = reason;
    }
}
