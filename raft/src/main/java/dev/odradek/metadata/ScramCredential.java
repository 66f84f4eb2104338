package dev.odradek.metadata;

import dev.odradek.wire.metadata.UserScramCredentialRecord;
import java.util.Arrays;
import java.util.Objects;

/// The stored form of a SCRAM password (RFC 5802). The arrays are shared and must not be modified.
public record ScramCredential(byte[] salt, byte[] storedKey, byte[] serverKey, int iterations) {

    static ScramCredential of(UserScramCredentialRecord record) {
        return new ScramCredential(
                record.salt(), record.storedKey(), record.serverKey(), record.iterations());
    }

    /// Returns the record that assigns this credential to a user.
    public UserScramCredentialRecord toRecord(ScramKey key) {
        return new UserScramCredentialRecord()
                .name(key.user())
                .mechanism(key.mechanism())
                .salt(salt)
                .storedKey(storedKey)
                .serverKey(serverKey)
                .iterations(iterations);
    }

    @Override
    public boolean equals(Object o) {
        return o instanceof ScramCredential other
                && Arrays.equals(salt, other.salt)
                && Arrays.equals(storedKey, other.storedKey)
                && Arrays.equals(serverKey, other.serverKey)
                && iterations == other.iterations;
    }

    @Override
    public int hashCode() {
        return Objects.hash(
                Arrays.hashCode(salt),
                Arrays.hashCode(storedKey),
                Arrays.hashCode(serverKey),
                iterations);
    }

    /// Omits the secrets.
    @Override
    public String toString() {
        return "ScramCredential[iterations=" + iterations + "]";
    }
}
