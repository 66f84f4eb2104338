package dev.odradek.broker.net.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.fixture.ManualClock;
import dev.odradek.broker.pipeline.ReadGate;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class FrameAssemblerTest {
    private static final int MAX = 1024 * 1024;

    private final UnpooledByteBufAllocator allocator = new UnpooledByteBufAllocator(true);
    private final ManualClock clock = new ManualClock();
    private final FrameBudget budget = new FrameBudget(10 * MAX);
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final ReadGate gate = new ChannelReadGate(channel, clock, this::resume);
    private final List<byte[]> frames = new ArrayList<>();
    private @Nullable String fatalError;
    private final FrameAssembler assembler =
            new FrameAssembler(
                    clock,
                    budget.share(FrameClass.Origin.CLIENTS, () -> {}),
                    gate,
                    new Collector(),
                    MAX,
                    FrameAssembler.MAX_PREALLOCATED_BYTES);

    FrameAssemblerTest() {
        channel.config().setAllocator(allocator);
        channel.pipeline().addLast(assembler);
    }

    @AfterEach
    void closeAndCheckForLeaks() {
        channel.finishAndReleaseAll();
        assertThat(allocator.metric().usedDirectMemory()).isZero();
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void assemblesFramesFromArbitraryFragments() {
        for (int seed = 0; seed < 200; seed++) {
            frames.clear();
            var random = new Random(seed);
            List<byte[]> sent = new ArrayList<>();
            var stream = new ByteArrayOutputStream();
            for (int i = 0; i < 1 + random.nextInt(20); i++) {
                byte[] frame = new byte[random.nextInt(random.nextBoolean() ? 50 : 50_000)];
                random.nextBytes(frame);
                sent.add(frame);
                append(stream, frame);
            }

            byte[] bytes = stream.toByteArray();
            for (int at = 0; at < bytes.length; ) {
                int until =
                        Math.min(bytes.length, at + 1 + random.nextInt(1 << random.nextInt(17)));
                read(Arrays.copyOfRange(bytes, at, until));
                at = until;
            }

            assertThat(frames).as("seed %d", seed).containsExactlyElementsOf(sent);
            assertThat(budget.usedBytes()).isZero();
        }
    }

    @Test
    void bufferIsAtMostFourTimesReceivedBytes() {
        byte[] frame = new byte[MAX];
        var stream = new ByteArrayOutputStream();
        append(stream, frame);
        byte[] bytes = stream.toByteArray();

        for (int at = 0; at < bytes.length; at += 1000) {
            int until = Math.min(bytes.length, at + 1000);
            read(Arrays.copyOfRange(bytes, at, until));
            assertThat(allocator.metric().usedDirectMemory())
                    .isLessThanOrEqualTo(Math.max(1024, 4L * until));
        }

        assertThat(frames).containsExactly(frame);
    }

    @Test
    void deliversNoFramesWhileGateIsClosed() {
        var stream = new ByteArrayOutputStream();
        append(stream, new byte[10]);
        append(stream, new byte[20]);
        gate.hold(ReadGate.Hold.OUTSTANDING);

        read(stream.toByteArray());
        assertThat(frames).isEmpty();

        gate.lift(ReadGate.Hold.OUTSTANDING);
        channel.runPendingTasks();
        assertThat(frames).hasSize(2);
    }

    @Test
    void stalledRequestTimesOutAfterThirtySeconds() {
        read(new byte[] {0, 0, 1, 0});
        clock.advance(Duration.ofSeconds(29));
        assertThat(assembler.stallReason(clock.nanoTime())).isNull();
        clock.advance(Duration.ofSeconds(2));
        assertThat(assembler.stallReason(clock.nanoTime())).contains("30 s");
    }

    @Test
    void slowButSteadyRequestDoesNotTimeOut() {
        read(new byte[] {0, 1, 0, 0});
        for (int second = 0; second < 1024; second++) {
            clock.advance(Duration.ofSeconds(1));
            assertThat(assembler.stallReason(clock.nanoTime())).isNull();
            read(new byte[64]);
        }
        assertThat(frames).hasSize(1);
    }

    @Test
    void decryptedRecordsAreNotCopiedWhileTheGateIsClosed() {
        byte[] frame = new byte[100_000];
        new Random(1).nextBytes(frame);
        var stream = new ByteArrayOutputStream();
        append(stream, frame);
        append(stream, frame);
        byte[] bytes = stream.toByteArray();

        for (int at = 0; at < bytes.length; at += 16_000) {
            if (at == 32_000) {
                gate.hold(ReadGate.Hold.MEMORY);
            }
            int count = Math.min(16_000, bytes.length - at);
            channel.writeInbound(allocator.directBuffer(count).writeBytes(bytes, at, count));
        }
        assertThat(frames).isEmpty();
        assertThat(allocator.metric().usedDirectMemory()).isEqualTo(64_000 + bytes.length - 32_000);

        gate.lift(ReadGate.Hold.MEMORY);
        channel.runPendingTasks();
        assertThat(frames).containsExactly(frame, frame);
    }

    @Test
    void deliversRequestWaitingForMemoryOnDisconnect() {
        FrameBudget.Share other = budget.share(FrameClass.Origin.CLIENTS, () -> {});
        for (int i = 0; i < 200; i++) {
            other.forceAcquire(100_000);
        }
        var stream = new ByteArrayOutputStream();
        append(stream, new byte[100_000]);
        read(stream.toByteArray());
        assertThat(frames).isEmpty();

        channel.pipeline().fireChannelInactive();

        assertThat(frames).containsExactly(new byte[100_000]);
        for (int i = 0; i < 200; i++) {
            other.release(100_000);
        }
    }

    @Test
    void timeWithReadsPausedDoesNotCountTowardTimeout() {
        read(new byte[] {0, 0, 1, 0});
        gate.hold(ReadGate.Hold.MEMORY);
        clock.advance(Duration.ofHours(1));
        assertThat(assembler.stallReason(clock.nanoTime())).isNull();
        gate.lift(ReadGate.Hold.MEMORY);
        channel.runPendingTasks();

        clock.advance(Duration.ofSeconds(29));
        assertThat(assembler.stallReason(clock.nanoTime())).isNull();
        clock.advance(Duration.ofSeconds(2));
        assertThat(assembler.stallReason(clock.nanoTime())).isNotNull();
    }

    @Test
    void ignoresBytesAfterInvalidSize() {
        read(new byte[] {-1, 0, 0, 0, 0, 0, 0, 1, 7});
        read(new byte[] {0, 0, 0, 1, 7});

        assertThat(frames).isEmpty();
        assertThat(fatalError).contains("-16777216");
    }

    /// Simulates a channel read, which fills the assembler's partial buffer if there is one.
    private void read(byte[] bytes) {
        int at = 0;
        while (at < bytes.length) {
            ByteBuf partial = assembler.partialBuffer();
            ByteBuf into = partial == null ? allocator.directBuffer(65536) : partial.retain();
            int count = Math.min(into.writableBytes(), bytes.length - at);
            into.writeBytes(bytes, at, count);
            at += count;
            assembler.received(count);
            channel.writeInbound(into);
        }
    }

    private void resume(long heldNanos) {
        assembler.resume(allocator, heldNanos);
    }

    private static void append(ByteArrayOutputStream stream, byte[] frame) {
        try {
            var out = new DataOutputStream(stream);
            out.writeInt(frame.length);
            out.write(frame);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private final class Collector implements FrameSink {
        @Override
        public void onFrame(ByteBuf frame, long receivedNanos) {
            frames.add(ByteBufUtil.getBytes(frame));
            frame.release();
        }

        @Override
        public void onFatalError(CloseReason reason, String detail) {
            fatalError = detail;
        }
    }
}
