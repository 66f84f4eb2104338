package dev.odradek.broker.security.sasl.oauth;

import java.io.IOException;

/// A file to which another process writes tokens. Source: Kafka 4.3.1 FileJwtRetriever.
record TokenFile(OAuthResource file) implements TokenSource {
    @Override
    public String token() throws IOException {
        return file.get().trim();
    }

    @Override
    public String toString() {
        return file.toString();
    }
}
