package dev.odradek.broker.net.frame;

import static org.assertj.core.api.Assertions.assertThat;

import dev.odradek.broker.net.frame.FrameBudget.Reservation;
import dev.odradek.broker.net.frame.FrameClass.Origin;
import dev.odradek.wire.ApiKey;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class FrameBudgetTest {
    private static final int KIB = 1024;
    private static final int MIB = 1024 * KIB;
    private static final int LIMIT = 256 * MIB;
    private static final short PRODUCE = ApiKey.PRODUCE.id();

    private final FrameBudget budget = new FrameBudget(LIMIT);
    private final List<String> granted = new ArrayList<>();

    @Test
    void reservesWholeFramesOncePartialReservationsUseAQuarter() {
        assertThat(share("a").reserve(PRODUCE, 100 * MIB, 64 * MIB))
                .isEqualTo(new Reservation(FrameClass.HUGE, 64 * MIB, false));
        assertThat(share("b").reserve(PRODUCE, 100 * MIB, 16 * KIB))
                .isEqualTo(new Reservation(FrameClass.HUGE, 100 * MIB, true));
        assertThat(share("c").reserve(PRODUCE, 100 * MIB, 16 * KIB)).isNull();
        assertThat(budget.waitingCount()).isEqualTo(1);
    }

    @Test
    void servesWaitingRequestsOfAClassInOrder() {
        FrameBudget.Share holder = share("holder");
        holder.forceAcquire(150 * MIB);
        assertThat(share("first").reserve(PRODUCE, 100 * MIB, 100 * MIB)).isNull();
        assertThat(share("second").reserve(PRODUCE, 20 * MIB, 20 * MIB)).isNull();

        holder.release(150 * MIB);

        assertThat(granted).containsExactly("first", "second");
        assertThat(budget.usedBytes()).isEqualTo(120 * MIB);
    }

    @Test
    void largeRequestsLeaveRoomForSmallerOnes() {
        fill(PRODUCE, 44 * MIB);

        assertThat(fill(PRODUCE, MIB)).isEqualTo(32);
        assertThat(fill(PRODUCE, 16 * KIB)).isEqualTo(1024);
        assertThat(budget.usedBytes()).isLessThanOrEqualTo(LIMIT);
    }

    @Test
    void smallRequestsDoNotStarveALargeOne() {
        fill(PRODUCE, MIB);

        assertThat(fill(PRODUCE, 100 * MIB)).isEqualTo(1);
    }

    @Test
    void producersDoNotDelayFollowersAndClientsDoNotDelayControllers() {
        fill(PRODUCE, MIB);
        fill(PRODUCE, 64 * KIB);

        assertThat(fill(ApiKey.FETCH.id(), 64 * KIB)).isEqualTo(128);
        FrameBudget.Share node = budget.share(Origin.CLUSTER, () -> {});
        assertThat(node.reserve(ApiKey.ALTER_PARTITION.id(), MIB, MIB)).isNotNull();
        assertThat(node.reserve(ApiKey.FETCH.id(), MIB, MIB)).isNotNull();
        assertThat(node.reserve(PRODUCE, MIB, MIB)).isNull();
    }

    @Test
    void cancelWaitReleasesQueuePositionAndGrant() {
        FrameBudget.Share holder = share("holder");
        holder.forceAcquire(LIMIT);
        FrameBudget.Share early = share("early");
        FrameBudget.Share late = share("late");
        assertThat(early.reserve(PRODUCE, 100 * MIB, 100 * MIB)).isNull();
        assertThat(late.reserve(PRODUCE, 100 * MIB, 100 * MIB)).isNull();

        early.cancelWait();
        holder.release(LIMIT);
        late.cancelWait();

        assertThat(granted).containsExactly("late");
        assertThat(budget.usedBytes()).isZero();
        assertThat(budget.waitingCount()).isZero();
    }

    @Test
    void allSendersFinishWithinBoundInAnyOrder() {
        for (int seed = 0; seed < 200; seed++) {
            var random = new Random(seed);
            List<Sender> senders = new ArrayList<>();
            for (int i = 0; i < 200; i++) {
                senders.add(
                        new Sender(8 * KIB + random.nextInt((100 * MIB) >> random.nextInt(12))));
            }
            while (!senders.isEmpty()) {
                List<Sender> ready = senders.stream().filter(sender -> !sender.waits).toList();
                assertThat(ready).as("senders that can continue, seed %d", seed).isNotEmpty();
                Sender sender = ready.get(random.nextInt(ready.size()));
                if (sender.step()) {
                    senders.remove(sender);
                }
            }
            assertThat(budget.usedBytes()).as("seed %d", seed).isZero();
        }
    }

    /// Grows its buffer as [FrameAssembler] does.
    private final class Sender {
        private final int frameBytes;
        private final FrameBudget.Share share = budget.share(Origin.CLIENTS, this::onGranted);
        private @Nullable Reservation buffer;
        private boolean waits;

        Sender(int frameBytes) {
            this.frameBytes = frameBytes;
        }

        private void onGranted() {
            waits = false;
        }

        /// @return whether the request is complete
        boolean step() {
            Reservation before = buffer;
            if (before != null && before.isWhole()) {
                share.release(before);
                return true;
            }
            int wanted =
                    Math.min(frameBytes, 4 * (before == null ? 4 * KIB : before.bufferBytes()));
            buffer = share.reserve(PRODUCE, frameBytes, wanted);
            assertThat(budget.usedBytes()).isLessThanOrEqualTo(LIMIT + (100L + 16) * MIB);
            waits = buffer == null;
            if (waits) {
                buffer = before;
            } else if (before != null) {
                share.release(before);
            }
            return false;
        }
    }

    /// Reserves memory for whole requests until one has to wait.
    ///
    /// @return the number of reservations that were granted immediately
    private int fill(short apiKey, int frameBytes) {
        int count = 0;
        while (share("filler").reserve(apiKey, frameBytes, frameBytes) != null) {
            count++;
        }
        return count;
    }

    private FrameBudget.Share share(String name) {
        return budget.share(Origin.CLIENTS, () -> granted.add(name));
    }
}
