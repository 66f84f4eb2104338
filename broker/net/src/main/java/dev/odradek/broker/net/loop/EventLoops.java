package dev.odradek.broker.net.loop;

import static java.util.Objects.requireNonNull;

import dev.odradek.base.task.TaskQueue;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.IoEventLoop;
import io.netty.channel.IoHandlerFactory;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.ServerChannel;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollIoHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/// The event loops of the node, by [LoopRole], on epoll or on the JDK's selectors. The thread of a
/// loop starts when the loop is first used.
///
/// Each role has as many loops as it may ever need, so that the set of loops never changes. Only
/// the *active* ones receive new connections; see [#resize].
///
/// The loops that are active at startup are numbered from 0 in the order of the roles, and the
/// others follow. Metrics use these numbers.
public final class EventLoops {
    private record Group(EventLoopGroup netty, List<EventLoop> loops, EventLoopChooser choice) {}

    private record Loop(
            int number, TaskQueue queue, EventLoopChooser choice, AtomicBoolean isUsed) {}

    private final LoopWatchdog watchdog = new LoopWatchdog();
    private final boolean isNative;
    private final Class<? extends ServerChannel> serverChannel;
    private final Class<? extends Channel> socketChannel;
    private final Consumer<EventLoop> onFirstUse;
    private final Map<LoopRole, Group> groups = new EnumMap<>(LoopRole.class);
    private final Map<EventLoop, Loop> loops = new IdentityHashMap<>();
    private final List<EventLoop> all;

    /// @param preferNative whether to use epoll where it is available
    /// @param onFirstUse called once for each loop, on the thread that first calls [#use]
    public EventLoops(LoopCounts counts, boolean preferNative, Consumer<EventLoop> onFirstUse) {
        boolean epoll = preferNative && Epoll.isAvailable();
        this.isNative = epoll;
        this.serverChannel = epoll ? EpollServerSocketChannel.class : NioServerSocketChannel.class;
        this.socketChannel = epoll ? EpollSocketChannel.class : NioSocketChannel.class;
        this.onFirstUse = onFirstUse;
        IoHandlerFactory io = epoll ? EpollIoHandler.newFactory() : NioIoHandler.newFactory();
        for (LoopRole role : LoopRole.values()) {
            if (counts.of(role) > 0) {
                groups.put(role, open(counts.maxOf(role), role.threadPrefix(), io));
            }
        }
        resize(counts);
        var numbered = new ArrayList<EventLoop>();
        groups.forEach((role, group) -> number(role, group, 0, counts.of(role), numbered));
        groups.forEach((role, group) ->
                number(role, group, counts.of(role), counts.maxOf(role), numbered));
        this.all = List.copyOf(numbered);
    }

    private Group open(int count, String prefix, IoHandlerFactory io) {
        var choice = new EventLoopChooser(count);
        EventLoopGroup netty = newGroup(count, prefix, choice, io);
        var members = new ArrayList<EventLoop>();
        netty.forEach(executor -> members.add((EventLoop) executor));
        return new Group(netty, List.copyOf(members), choice);
    }

    /// Gives the next numbers to the group's loops from index `from` up to `to`.
    private void number(LoopRole role, Group group, int from, int to, List<EventLoop> numbered) {
        for (int i = from; i < to; i++) {
            var loop = (DetachingLoop) group.loops().get(i);
            var queue = new LoopQueue(role.threadPrefix() + i, loop);
            loops.put(loop, new Loop(numbered.size(), queue, group.choice(), new AtomicBoolean()));
            numbered.add(loop);
        }
    }

    /// Sets the number of active loops of each role that has loops. A loop that is no longer active
    /// keeps serving its connections. May be called on any thread.
    public void resize(LoopCounts counts) {
        groups.forEach((role, group) ->
                group.choice().active(Math.clamp(counts.of(role), 1, group.loops().size())));
    }

    /// Whether a loop is active, or has been used and may therefore have connections.
    public boolean isInService(EventLoop loop) {
        return find(loop).isUsed().get()
                || groups.keySet().stream().anyMatch(role -> of(role).contains(loop));
    }

    private EventLoopGroup newGroup(
            int count, String prefix, EventLoopChooser choice, IoHandlerFactory io) {
        var number = new AtomicInteger();
        return new MultiThreadIoEventLoopGroup(count, (Executor) null, choice, io) {
            @Override
            protected IoEventLoop newChild(
                    Executor unused, IoHandlerFactory factory, Object... args) {
                return new DetachingLoop(
                        this, prefix + number.getAndIncrement(), factory, watchdog);
            }
        };
    }

    /// Returns the Netty group of a role. The group registers each accepted connection with the
    /// loop that [EventLoopChooser] selects, and the connection then reports its activity through
    /// [#assignment].
    public EventLoopGroup group(LoopRole role) {
        return groupOf(role).netty();
    }

    /// The active loops of a role. A role without loops of its own uses the client loops.
    public List<EventLoop> of(LoopRole role) {
        Group group = groupOf(role);
        return group.loops().subList(0, group.choice().active());
    }

    private Group groupOf(LoopRole role) {
        return requireNonNull(groups.getOrDefault(role, groups.get(LoopRole.CLIENTS)));
    }

    public EventLoop control() {
        return of(LoopRole.CONTROL).getFirst();
    }

    /// Records that a channel is being registered with `loop`. May be called on any thread.
    public void use(EventLoop loop) {
        AtomicBoolean isUsed = find(loop).isUsed();
        if (!isUsed.get() && isUsed.compareAndSet(false, true)) {
            onFirstUse.accept(loop);
        }
    }

    /// Returns the loops that have had a channel. Submitting a task to any other loop would start
    /// its thread.
    public List<EventLoop> used() {
        return all.stream().filter(loop -> find(loop).isUsed().get()).toList();
    }

    /// Tracks a connection that was accepted and registered with `loop`.
    public EventLoopChooser.Assignment assignment(EventLoop loop) {
        use(loop);
        return find(loop).choice().assignment(loop);
    }

    /// Whether the native epoll transport is in use.
    public boolean isNative() {
        return isNative;
    }

    public Class<? extends ServerChannel> serverChannel() {
        return serverChannel;
    }

    /// Returns the channel class for outbound connections.
    public Class<? extends Channel> socketChannel() {
        return socketChannel;
    }

    /// Returns all loops, ordered by number.
    public List<EventLoop> all() {
        return all;
    }

    public int number(EventLoop loop) {
        return find(loop).number();
    }

    public TaskQueue queue(EventLoop loop) {
        return find(loop).queue();
    }

    /// Returns the event loop behind a task queue that [#queue] returned.
    public EventLoop loop(TaskQueue queue) {
        for (EventLoop loop : all) {
            if (queue(loop).equals(queue)) {
                return loop;
            }
        }
        throw new IllegalArgumentException(queue.name() + " is not an event loop of this node");
    }

    private Loop find(EventLoop loop) {
        Loop found = loops.get(loop);
        if (found == null) {
            throw new IllegalArgumentException("not an event loop of this node");
        }
        return found;
    }

    /// Stops the loops after their pending tasks, and waits at most about `waitMs`.
    public void close(long waitMs) {
        var stopped = new ArrayList<Future<?>>();
        for (Group group : groups.values()) {
            stopped.add(group.netty().shutdownGracefully(0, waitMs, TimeUnit.MILLISECONDS));
        }
        for (Future<?> each : stopped) {
            if (!each.awaitUninterruptibly(2 * waitMs, TimeUnit.MILLISECONDS)) {
                return;
            }
        }
        watchdog.close();
    }
}
