package dev.odradek.broker.peer;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.task.TaskQueue;
import dev.odradek.wire.Api;
import dev.odradek.wire.codec.Message;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.IntFunction;

/// Channels to one node, for unrelated requests that may wait. On a single connection, their waits
/// would add up. The pool grows only while all its channels are busy.
@OwnedBy("its monitor")
final class ChannelPool {
    static final int CHANNELS_MAX = 16;

    private final IntFunction<PeerChannel> open;
    private final List<Member> members = new ArrayList<>();

    /// @param open returns the channel with a given number, from 1
    ChannelPool(IntFunction<PeerChannel> open) {
        this.open = open;
    }

    /// Returns the first idle channel, or the least busy one if the pool is full. The caller must
    /// send exactly one request on it.
    synchronized PeerChannel lease() {
        if (members.size() < CHANNELS_MAX
                && members.stream().allMatch(each -> each.leases.get() > 0)) {
            members.add(new Member(open.apply(members.size() + 1), new AtomicInteger()));
        }
        Member member =
                Collections.min(members, Comparator.comparingInt(each -> each.leases.get()));
        member.leases.incrementAndGet();
        return member;
    }

    private record Member(PeerChannel channel, AtomicInteger leases) implements PeerChannel {
        @Override
        public TaskQueue loop() {
            return channel.loop();
        }

        @Override
        public <Q extends Message, R extends Message> void send(
                Api<Q, R> api,
                RequestBuilder<Q> request,
                int timeoutMs,
                Consumer<PeerOutcome<R>> onDone) {
            channel.send(
                    api,
                    request,
                    timeoutMs,
                    outcome -> {
                        leases.decrementAndGet();
                        onDone.accept(outcome);
                    });
        }

        @Override
        public void close() {
            channel.close();
        }
    }
}
