package dev.odradek.testing;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/// A topic to create before the test starts.
@Retention(RetentionPolicy.RUNTIME)
@Target({})
public @interface Topic {
    String name();

    int partitions() default 1;

    /// The topic configs, such as `cleanup.policy=compact`.
    String[] configs() default {};
}
