package dev.odradek.broker.s3;

import dev.odradek.broker.tier.bucket.BulkInputStream;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.hc.client5.http.HttpRoute;
import org.apache.hc.client5.http.impl.DefaultSchemePortResolver;
import org.apache.hc.client5.http.impl.routing.DefaultRoutePlanner;
import org.apache.hc.client5.http.routing.HttpRoutePlanner;
import org.apache.hc.core5.http.ClassicHttpRequest;
import org.apache.hc.core5.http.HttpEntity;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.HttpHost;
import org.apache.hc.core5.http.HttpRequest;
import org.apache.hc.core5.http.io.entity.HttpEntityWrapper;
import org.apache.hc.core5.http.protocol.HttpContext;

/// Makes Apache's HTTP client write request bodies in large blocks. By itself, it makes a system
/// call for every 8 KiB. A route planner is the only hook that the SDK offers with access to the
/// request; the routes are the default ones, without a proxy.
final class LargeWrites implements HttpRoutePlanner {
    private final HttpRoutePlanner direct =
            new DefaultRoutePlanner(DefaultSchemePortResolver.INSTANCE);

    @Override
    public HttpRoute determineRoute(HttpHost target, HttpContext context) throws HttpException {
        return direct.determineRoute(target, context);
    }

    @Override
    public HttpRoute determineRoute(HttpHost target, HttpRequest request, HttpContext context)
            throws HttpException {
        if (request instanceof ClassicHttpRequest classic
                && classic.getEntity() instanceof HttpEntity entity
                && entity.getContentLength() > BulkInputStream.BLOCK_BYTES) {
            classic.setEntity(
                    new HttpEntityWrapper(entity) {
                        @Override
                        public void writeTo(OutputStream socket) throws IOException {
                            var buffered =
                                    new BufferedOutputStream(socket, BulkInputStream.BLOCK_BYTES);
                            super.writeTo(buffered);
                            buffered.flush();
                        }
                    });
        }
        return direct.determineRoute(target, request, context);
    }
}
