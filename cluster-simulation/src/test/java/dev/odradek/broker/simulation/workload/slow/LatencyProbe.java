package dev.odradek.broker.simulation.workload.slow;

import dev.odradek.base.net.PeerAddress;
import dev.odradek.base.task.ScheduledTask;
import dev.odradek.broker.peer.PeerOutcome;
import dev.odradek.broker.simulation.client.ClusterClient;
import dev.odradek.broker.simulation.node.ClusterPlan;
import dev.odradek.sim.NamedInvariant;
import dev.odradek.sim.ViolationException;
import dev.odradek.wire.Api;
import dev.odradek.wire.ErrorCode;
import dev.odradek.wire.codec.Message;
import java.util.SplittableRandom;
import java.util.function.ToIntFunction;

/// Sends random requests about one partition to its first leader, one at a time and on a connection
/// of its own. A request that needs only healthy parts must succeed within [#RESPONSE_MS_MAX]; the
/// others are load for the slow parts.
public abstract class LatencyProbe {
    public static final NamedInvariant HEALTHY_REQUESTS_SERVED =
            NamedInvariant.of("HealthyRequestsServed");

    /// Several event loops in a row may each wait 40 ms for a detached call.
    static final long RESPONSE_MS_MAX = 150;

    private static final long GAP_MS_MAX = 300;

    public final PartitionHealth target;
    public final ClusterClient client;
    private final PeerAddress leader;
    final SplittableRandom random;
    private long served;
    private boolean isStopped;

    public LatencyProbe(PartitionHealth target, ClusterClient client, SplittableRandom random) {
        this.target = target;
        this.client = client;
        this.leader = ClusterPlan.brokerAddress(target.leader());
        this.random = random;
    }

    public void begin() {
        client.loop().schedule(gapMs(), this::sendNext);
    }

    /// Returns the time until the next request.
    public long gapMs() {
        return random.nextLong(GAP_MS_MAX);
    }

    public void end() {
        isStopped = true;
    }

    /// Returns the number of healthy requests that have succeeded.
    public long served() {
        return served;
    }

    private void sendNext() {
        if (isStopped) {
            return;
        }
        sendRequest();
    }

    /// Sends one random request with [#send].
    public abstract void sendRequest();

    /// @param isHealthy whether the request needs only healthy parts
    public final <Q extends Message, R extends Message> void send(
            String name, Api<Q, R> api, Q request, boolean isHealthy, ToIntFunction<R> errorOf) {
        ScheduledTask deadline =
                client.loop()
                        .schedule(
                                RESPONSE_MS_MAX,
                                () -> check(!isHealthy, name, "no response in time"));
        client.send(
                leader,
                api,
                _ -> request,
                outcome -> {
                    deadline.cancel();
                    if (outcome instanceof PeerOutcome.Responded<R> responded) {
                        ErrorCode error =
                                ErrorCode.of((short) errorOf.applyAsInt(responded.response()));
                        check(!isHealthy || error == ErrorCode.NONE, name, error);
                    } else {
                        check(!isHealthy, name, outcome);
                    }
                    served += isHealthy ? 1 : 0;
                    begin();
                });
    }

    private void check(boolean holds, String request, Object result) {
        ViolationException.check(
                holds || isStopped,
                HEALTHY_REQUESTS_SERVED,
                "%s for %s: %s",
                request,
                target,
                result);
    }
}
