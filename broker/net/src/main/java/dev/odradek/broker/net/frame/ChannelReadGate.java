package dev.odradek.broker.net.frame;

import dev.odradek.base.time.Clock;
import dev.odradek.broker.pipeline.ReadGate;
import io.netty.channel.Channel;

/// The [ReadGate] of a Netty channel.
public final class ChannelReadGate extends ReadGate {
    private final Channel channel;

    public ChannelReadGate(Channel channel, Clock clock, OnOpen onOpen) {
        super(clock, onOpen);
        this.channel = channel;
    }

    @Override
    protected void setReading(boolean isReading) {
        channel.config().setAutoRead(isReading);
    }

    @Override
    protected void execute(Runnable task) {
        channel.eventLoop().execute(task);
    }
}
