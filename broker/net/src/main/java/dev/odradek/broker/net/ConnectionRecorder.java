package dev.odradek.broker.net;

import dev.odradek.base.check.OwnedBy;
import dev.odradek.base.logging.BugLog;
import dev.odradek.base.measure.WindowedCounters;
import dev.odradek.broker.dispatch.CloseReason;
import dev.odradek.broker.dispatch.ConnectionState;
import dev.odradek.broker.dispatch.OutgoingResponse;
import dev.odradek.broker.net.response.ResponseStream;
import dev.odradek.broker.pipeline.AuthenticationObserver;
import dev.odradek.broker.pipeline.PipelineObserver;
import dev.odradek.broker.pipeline.RequestPipeline;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/// Records the events of one connection in the metrics and logs, and reports its responses to its
/// [DeferredSendBuffer].
@OwnedBy("the connection's event loop")
final class ConnectionRecorder implements PipelineObserver<MeteredRequest> {
    private static final Logger log = LoggerFactory.getLogger(ConnectionRecorder.class);
    private static final BugLog bugs = new BugLog(log);

    private final Channel channel;
    private final ConnectionState connection;
    private final RequestRecorder requests;
    private final WindowedCounters<ConnectionTraffic> traffic;
    private final CloseLog closeLog;
    private final @Nullable DeferredSendBuffer sendBuffer;
    private final UnsentResponses unsent;
    private final AuthenticationRecorder authentications;
    private final boolean reportsDeprecation;

    ConnectionRecorder(
            Channel channel,
            ConnectionState connection,
            ResponseStream responses,
            RequestRecorder requests,
            WindowedCounters<ConnectionTraffic> traffic,
            CloseLog closeLog,
            @Nullable DeferredSendBuffer sendBuffer,
            boolean reportsDeprecation) {
        this.channel = channel;
        this.connection = connection;
        this.requests = requests;
        this.traffic = traffic;
        this.closeLog = closeLog;
        this.sendBuffer = sendBuffer;
        this.reportsDeprecation = reportsDeprecation;
        this.unsent = new UnsentResponses(requests, responses);
        this.authentications = new AuthenticationRecorder(connection, traffic);
    }

    AuthenticationObserver authentications() {
        return authentications;
    }

    @Override
    public MeteredRequest newRequest(
            RequestPipeline<MeteredRequest> pipeline,
            ByteBuf frame,
            long receivedNanos,
            long startedNanos) {
        return new MeteredRequest(pipeline, frame, receivedNanos, startedNanos, reportsDeprecation);
    }

    @Override
    public void onReceived(MeteredRequest request) {
        traffic.add(ConnectionTraffic.REQUESTS, 1);
        traffic.add(ConnectionTraffic.REQUEST_BYTES, Integer.BYTES + request.frameBytes());
    }

    @Override
    public void onResponse(MeteredRequest request, OutgoingResponse response) {
        unsent.add(request, response);
        traffic.add(ConnectionTraffic.RESPONSES, 1);
        traffic.peak(ConnectionTraffic.RESPONSE_BYTES, response.sizeBytes());
        if (sendBuffer != null) {
            sendBuffer.onResponse(request, response.sizeBytes());
        }
    }

    @Override
    public void onNoResponse(MeteredRequest request) {
        requests.onCompleted(request, request.writtenNanos());
    }

    @Override
    public void onFlushed() {
        unsent.flushed(channel);
    }

    @Override
    public void onClosing(CloseReason reason, String detail) {
        authentications.onClosing(reason, detail);
        closeLog.closing(connection.id(), connection.listener(), reason, detail);
    }

    @Override
    public void onWriteBug(Throwable bug) {
        bugs.report("writing a response to ", connection.toString(), bug);
    }

    void onChannelBug(Throwable bug) {
        bugs.report("serving connection ", connection.toString(), bug);
    }

    void onLost(IOException cause) {
        log.debug("Connection {} failed: {}", connection, cause.toString());
    }

    void onReadComplete() {
        requests.onReadComplete();
    }

    void onClosed() {
        unsent.close();
    }
}
