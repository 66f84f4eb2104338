package dev.odradek.broker.net.loop;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.base.task.BlockingCall;
import dev.odradek.base.task.LoopThread;
import dev.odradek.broker.dispatch.Responder;
import dev.odradek.broker.net.RawClient;
import dev.odradek.broker.net.StubHandler;
import dev.odradek.broker.net.TestNode;
import dev.odradek.wire.message.Apis;
import dev.odradek.wire.message.ListOffsetsRequest;
import dev.odradek.wire.message.ListOffsetsResponse;
import dev.odradek.wire.message.MetadataRequest;
import dev.odradek.wire.message.MetadataResponse;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.nio.NioIoHandler;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/// Checks that an event loop keeps running while its threads are blocked in detached calls.
class DetachingLoopTest {
    private static final long WAIT_SECONDS = 30;

    private final LoopWatchdog watchdog = new LoopWatchdog();
    private final List<DetachingLoop> loops = new ArrayList<>();

    /// A call that blocks until it is released, and records whether each callback ran as the owner
    /// of the loop.
    private static class Call implements BlockingCall {
        final Semaphore released = new Semaphore(0);
        final CompletableFuture<Boolean> ownedLoopInRun = new CompletableFuture<>();
        final CompletableFuture<Boolean> overdue = new CompletableFuture<>();
        final CompletableFuture<Boolean> ownedLoopInComplete = new CompletableFuture<>();

        @Override
        public void run() {
            ownedLoopInRun.complete(ownsLoop());
            released.acquireUninterruptibly();
        }

        @Override
        public void overdue() {
            overdue.complete(true);
        }

        @Override
        public void complete() {
            ownedLoopInComplete.complete(ownsLoop());
        }

        private static boolean ownsLoop() {
            return ((LoopThread) Thread.currentThread()).ownsLoop();
        }
    }

    static Stream<IoHandlerFactory> transports() {
        return Epoll.isAvailable()
                ? Stream.of(NioIoHandler.newFactory(), EpollIoHandler.newFactory())
                : Stream.of(NioIoHandler.newFactory());
    }

    @SuppressWarnings("NullAway") // Netty allows a loop without a group.
    private DetachingLoop loop(IoHandlerFactory io) {
        var loop = new DetachingLoop(null, "tested-loop", io, watchdog);
        loops.add(loop);
        return loop;
    }

    private static Call start(DetachingLoop loop) {
        var call = new Call();
        loop.execute(() -> loop.runDetached(call));
        return call;
    }

    private static Thread threadOf(DetachingLoop loop) throws Exception {
        return loop.submit(Thread::currentThread).get(WAIT_SECONDS, SECONDS);
    }

    @AfterEach
    void close() throws InterruptedException {
        for (DetachingLoop loop : loops) {
            assertThat(loop.shutdownGracefully(0, 1, SECONDS).await(WAIT_SECONDS, SECONDS))
                    .isTrue();
        }
        watchdog.close();
    }

    @ParameterizedTest
    @MethodSource("transports")
    void substitutesRunLoopUntilOriginalThreadReturns(IoHandlerFactory io) throws Exception {
        DetachingLoop loop = loop(io);
        Thread home = threadOf(loop);

        List<Call> calls = List.of(start(loop), start(loop), start(loop));
        for (Call call : calls) {
            assertThat(call.overdue.get(WAIT_SECONDS, SECONDS)).isTrue();
            assertThat(call.ownedLoopInRun).isCompletedWithValue(false);
        }
        Thread substitute = threadOf(loop);
        assertThat(substitute).isNotEqualTo(home);

        for (Call call : List.of(calls.get(1), calls.get(0), calls.get(2))) {
            assertThat(call.ownedLoopInComplete).isNotDone();
            call.released.release();
            assertThat(call.ownedLoopInComplete.get(WAIT_SECONDS, SECONDS)).isTrue();
        }
        substitute.join(SECONDS.toMillis(WAIT_SECONDS));
        assertThat(threadOf(loop)).isEqualTo(home);
    }

    @ParameterizedTest
    @MethodSource("transports")
    void shutdownCompletesWhenBlockedCallReturns(IoHandlerFactory io) throws Exception {
        DetachingLoop loop = loop(io);
        Call call = start(loop);
        call.overdue.get(WAIT_SECONDS, SECONDS);

        var ended = loop.shutdownGracefully(0, 1, SECONDS);
        call.released.release();

        assertThat(ended.await(WAIT_SECONDS, SECONDS)).isTrue();
        assertThat(call.ownedLoopInComplete).isCompletedWithValue(true);
    }

    /// Races thread replacement against calls that return immediately, far more often than the
    /// watchdog could.
    @Test
    @SuppressWarnings("ThreadPriorityCheck") // Yielding lets the substitute thread run.
    void loopHasSingleOwnerAndEveryCallCompletesOnce() throws Exception {
        DetachingLoop loop = loop(NioIoHandler.newFactory());
        var random = new Random(Long.getLong("seed", 1));
        int count = 2000;
        var owners = new AtomicInteger();
        var overlaps = new AtomicInteger();
        var completed = new Semaphore(0);
        for (int i = 0; i < count; i++) {
            int spins = random.nextInt(20);
            var call =
                    new Call() {
                        @Override
                        public void run() {
                            loop.replaceThread(this);
                            for (int spin = 0; spin < spins; spin++) {
                                Thread.yield();
                            }
                        }

                        @Override
                        public void complete() {
                            overlaps.addAndGet(owners.getAndIncrement());
                            overlaps.addAndGet(loop.inEventLoop() ? 0 : 1);
                            owners.decrementAndGet();
                            completed.release();
                        }
                    };
            loop.execute(() -> loop.runDetached(call));
        }

        assertThat(completed.tryAcquire(count, 4 * WAIT_SECONDS, SECONDS)).isTrue();
        threadOf(loop);
        assertThat(completed.availablePermits()).isZero();
        assertThat(overlaps).hasValue(0);
    }

    @Test
    void servesConnectionsOfBlockedLoop() throws Exception {
        var released = new Semaphore(0);
        var blocked = new Semaphore(0);
        try (var node =
                new TestNode(
                        new StubHandler<>(
                                Apis.METADATA, (_, _, reply) -> reply.send(new MetadataResponse())),
                        new StubHandler<>(
                                Apis.LIST_OFFSETS,
                                (context, _, reply) ->
                                        context.loop()
                                                .runDetached(write(blocked, released, reply))))) {
            var healthy = new ArrayList<RawClient>();
            var stalled = new ArrayList<RawClient>();
            for (int i = 0; i < 8; i++) {
                healthy.add(node.client());
                stalled.add(node.client());
                stalled.getLast().send(Apis.LIST_OFFSETS, 7, 1, new ListOffsetsRequest());
            }
            assertThat(blocked.tryAcquire(stalled.size(), WAIT_SECONDS, SECONDS)).isTrue();

            for (RawClient client : healthy) {
                client.send(Apis.METADATA, 9, 1, new MetadataRequest());
                client.receive(Apis.METADATA, 9, 1);
            }

            released.release(stalled.size());
            for (RawClient client : stalled) {
                client.receive(Apis.LIST_OFFSETS, 7, 1);
            }
        }
    }

    private static Call write(
            Semaphore blocked, Semaphore disk, Responder<ListOffsetsResponse> reply) {
        return new Call() {
            @Override
            public void run() {
                blocked.release();
                disk.acquireUninterruptibly();
            }

            @Override
            public void complete() {
                reply.send(new ListOffsetsResponse());
            }
        };
    }
}
