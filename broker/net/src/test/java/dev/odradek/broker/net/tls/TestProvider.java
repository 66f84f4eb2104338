package dev.odradek.broker.net.tls;

import java.security.Provider;
import java.security.Security;
import java.util.function.Supplier;

/// A security provider with a single service. It has the lowest priority, and is installed until it
/// is closed.
final class TestProvider extends Provider implements AutoCloseable {
    TestProvider(String type, String algorithm, Supplier<Object> implementation) {
        super("Test" + type, "1", "for tests");
        putService(
                new Service(this, type, algorithm, "", null, null) {
                    @Override
                    public Object newInstance(Object parameter) {
                        return implementation.get();
                    }
                });
        Security.addProvider(this);
    }

    @Override
    public void close() {
        Security.removeProvider(getName());
    }
}
