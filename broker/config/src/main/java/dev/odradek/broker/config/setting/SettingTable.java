package dev.odradek.broker.config.setting;

import dev.odradek.base.check.Invariant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The settings of one subject, in declaration order.
///
/// A table is filled during the initialization of its class, which the JVM runs once and before any
/// thread reads the table.
public final class SettingTable {
    private final Scope scope;
    private final List<Setting<?>> rows = new ArrayList<>();

    public SettingTable(Scope scope) {
        this.scope = scope;
    }

    Scope scope() {
        return scope;
    }

    public List<Setting<?>> rows() {
        return Collections.unmodifiableList(rows);
    }

    void add(Setting<?> setting) {
        Object byDefault = setting.defaultValue();
        Invariant.check(
                byDefault == null || setting.accepts(byDefault),
                "the default of " + setting.name() + " is within its bounds");
        rows.add(setting);
    }

    public SettingBuilder<Boolean> booleanOf(String name, boolean byDefault) {
        return new SettingBuilder<>(this, name, SettingType.BOOLEAN, byDefault);
    }

    public SettingBuilder<Integer> intOf(String name, int byDefault) {
        return new SettingBuilder<>(this, name, SettingType.INT, byDefault);
    }

    public SettingBuilder<@Nullable Integer> intOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.INT, null);
    }

    public SettingBuilder<Integer> requiredInt(String name) {
        return new SettingBuilder<Integer>(this, name, SettingType.INT, null).required();
    }

    public SettingBuilder<Short> shortOf(String name, int byDefault) {
        return new SettingBuilder<>(this, name, SettingType.SHORT, (short) byDefault);
    }

    public SettingBuilder<Long> longOf(String name, long byDefault) {
        return new SettingBuilder<>(this, name, SettingType.LONG, byDefault);
    }

    public SettingBuilder<@Nullable Long> longOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.LONG, null);
    }

    public SettingBuilder<Double> doubleOf(String name, double byDefault) {
        return new SettingBuilder<>(this, name, SettingType.DOUBLE, byDefault);
    }

    public SettingBuilder<String> stringOf(String name, String byDefault) {
        return new SettingBuilder<>(this, name, SettingType.STRING, byDefault);
    }

    public SettingBuilder<@Nullable String> stringOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.STRING, null);
    }

    public SettingBuilder<List<String>> listOf(String name, String... byDefault) {
        return new SettingBuilder<>(this, name, SettingType.LIST, List.of(byDefault));
    }

    public SettingBuilder<@Nullable List<String>> listOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.LIST, null);
    }

    public SettingBuilder<List<String>> requiredList(String name) {
        return new SettingBuilder<List<String>>(this, name, SettingType.LIST, null).required();
    }

    public SettingBuilder<String> classOf(String name, String byDefault) {
        return new SettingBuilder<>(this, name, SettingType.CLASS, byDefault);
    }

    public SettingBuilder<@Nullable String> classOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.CLASS, null);
    }

    public SettingBuilder<@Nullable Password> passwordOrNull(String name) {
        return new SettingBuilder<>(this, name, SettingType.PASSWORD, null);
    }
}
