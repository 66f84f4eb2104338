package dev.odradek.sim;

import dev.odradek.base.check.TaskResources;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/// Applies the [LeakCheck] to the thread of a test. Registered for all tests of the modules that
/// depend on this one.
public final class LeakExtension implements BeforeEachCallback, AfterEachCallback {
    private static final Namespace NAMESPACE = Namespace.create(LeakExtension.class);
    private static final String HELD_BEFORE = "heldBefore";

    @Override
    public void beforeEach(ExtensionContext context) {
        context.getStore(NAMESPACE).put(HELD_BEFORE, TaskResources.beginTask());
    }

    @Override
    public void afterEach(ExtensionContext context) {
        if (context.getStore(NAMESPACE).get(HELD_BEFORE) instanceof Integer heldBefore) {
            LeakCheck.check("the test", TaskResources.endTask(heldBefore));
        }
    }
}
