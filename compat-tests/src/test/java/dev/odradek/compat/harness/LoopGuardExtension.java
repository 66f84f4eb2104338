package dev.odradek.compat.harness;

import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/// Fails a test whose node has logged that an event loop may block on the disk. Registered for all
/// tests of the module.
public final class LoopGuardExtension implements AfterEachCallback, AfterAllCallback {
    @Override
    public void afterEach(ExtensionContext context) {
        BlockedLoops.assertNone();
    }

    @Override
    public void afterAll(ExtensionContext context) {
        BlockedLoops.assertNone();
    }
}
