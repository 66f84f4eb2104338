package dev.odradek.broker.dispatch;

import java.util.ArrayList;
import java.util.List;

/// Records how a request was completed.
public class RecordingSlot implements ResponseSlot {
    public final List<OutgoingResponse> responses = new ArrayList<>();
    final List<CloseReason> closed = new ArrayList<>();

    @Override
    public void releaseFrame() {}

    @Override
    public void respond(OutgoingResponse response) {
        responses.add(response);
    }

    @Override
    public void completeWithoutResponse() {}

    @Override
    public void close(CloseReason reason, String detail) {
        closed.add(reason);
    }
}
