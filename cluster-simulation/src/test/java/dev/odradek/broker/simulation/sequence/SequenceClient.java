package dev.odradek.broker.simulation.sequence;

import dev.odradek.broker.simulation.client.RawConnection;
import dev.odradek.wire.codec.Message;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Sends a sequence on one connection, and collects the responses.
///
/// Other clients act when a request has been the oldest one without a response for
/// [SequenceCluster#WAITING_MS]. That is the same point of the sequence at either pace.
final class SequenceClient {
    /// Long enough for a request with `acks=0` to complete.
    private static final long GAP_MS = 30;

    private final SequenceCluster cluster;
    private final RawConnection connection;
    private final ArrayDeque<Step<?, ?>> unsent;
    private final ArrayDeque<Step<?, ?>> inFlight = new ArrayDeque<>();
    private final Transcript transcript;
    private final Pace pace;

    enum Pace {
        /// Each request is sent shortly after the previous one has completed.
        ONE_AT_A_TIME,

        /// All requests are sent at once.
        AHEAD
    }

    private SequenceClient(
            SequenceCluster cluster,
            RawConnection connection,
            List<Step<?, ?>> steps,
            Pace pace,
            Transcript transcript) {
        this.cluster = cluster;
        this.connection = connection;
        this.unsent = new ArrayDeque<>(steps);
        this.pace = pace;
        this.transcript = transcript;
    }

    /// Returns when all responses are in the transcript.
    static void run(
            SequenceCluster cluster, List<Step<?, ?>> steps, Pace pace, Transcript transcript) {
        var opened = new CompletableFuture<RawConnection>();
        cluster.connect(opened::complete);
        cluster.await(opened::isDone, "the client connects");
        var client = new SequenceClient(cluster, opened.join(), steps, pace, transcript);
        cluster.schedule(0, client::send);
        cluster.await(client::isDone, "all requests have a response");
    }

    private boolean isDone() {
        if (connection.isLost()) {
            throw new AssertionError("The broker closed the connection before " + inFlight.peek());
        }
        return unsent.isEmpty() && inFlight.isEmpty();
    }

    private void send() {
        while (!unsent.isEmpty()) {
            Step<?, ?> step = unsent.remove();
            step.send(connection, this::onResponse);
            if (step.hasResponse()) {
                inFlight.add(step);
            }
            if (pace == Pace.ONE_AT_A_TIME) {
                break;
            }
        }
        proceed();
    }

    private void onResponse(Message response) {
        transcript.add(inFlight.remove(), response);
        proceed();
    }

    private void proceed() {
        if (inFlight.peek() instanceof Step<?, ?> oldest) {
            int responses = transcript.size();
            cluster.schedule(
                    SequenceCluster.WAITING_MS,
                    () -> {
                        if (transcript.size() == responses) {
                            oldest.meanwhile().run();
                        }
                    });
        } else if (!unsent.isEmpty()) {
            cluster.schedule(GAP_MS, this::send);
        }
    }
}
