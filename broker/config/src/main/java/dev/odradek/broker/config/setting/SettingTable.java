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

    void enter(Setting<?> setting) {
        Object byDefault = setting.defaultValue();
        Invariant.check(
                byDefault == null || setting.admits(byDefault),
                "the default of " + setting.name() + " is within its bounds");
        rows.add(setting);
    }

    public SettingDraft<Boolean> booleanOf(String name, boolean byDefault) {
        return new SettingDraft<>(this, name, SettingType.BOOLEAN, byDefault);
    }

    public SettingDraft<Integer> intOf(String name, int byDefault) {
        return new SettingDraft<>(this, name, SettingType.INT, byDefault);
    }

    public SettingDraft<@Nullable Integer> intOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.INT, null);
    }

    public SettingDraft<Integer> requiredInt(String name) {
        return new SettingDraft<Integer>(this, name, SettingType.INT, null).required();
    }

    public SettingDraft<Short> shortOf(String name, int byDefault) {
        return new SettingDraft<>(this, name, SettingType.SHORT, (short) byDefault);
    }

    public SettingDraft<Long> longOf(String name, long byDefault) {
        return new SettingDraft<>(this, name, SettingType.LONG, byDefault);
    }

    public SettingDraft<@Nullable Long> longOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.LONG, null);
    }

    public SettingDraft<Double> doubleOf(String name, double byDefault) {
        return new SettingDraft<>(this, name, SettingType.DOUBLE, byDefault);
    }

    public SettingDraft<String> stringOf(String name, String byDefault) {
        return new SettingDraft<>(this, name, SettingType.STRING, byDefault);
    }

    public SettingDraft<@Nullable String> stringOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.STRING, null);
    }

    public SettingDraft<List<String>> listOf(String name, String... byDefault) {
        return new SettingDraft<>(this, name, SettingType.LIST, List.of(byDefault));
    }

    public SettingDraft<@Nullable List<String>> listOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.LIST, null);
    }

    public SettingDraft<List<String>> requiredList(String name) {
        return new SettingDraft<List<String>>(this, name, SettingType.LIST, null).required();
    }

    public SettingDraft<String> classOf(String name, String byDefault) {
        return new SettingDraft<>(this, name, SettingType.CLASS, byDefault);
    }

    public SettingDraft<@Nullable String> classOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.CLASS, null);
    }

    public SettingDraft<@Nullable Password> passwordOrNull(String name) {
        return new SettingDraft<>(this, name, SettingType.PASSWORD, null);
    }
}
