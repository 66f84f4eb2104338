package dev.odradek.broker.config;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaAccess;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaField;
import com.tngtech.archunit.core.domain.JavaMember;
import com.tngtech.archunit.core.domain.JavaModifier;
import dev.odradek.ProductClasses;
import dev.odradek.broker.config.setting.Scope;
import dev.odradek.broker.config.setting.Setting;
import dev.odradek.broker.config.setting.SupportLevel;
import dev.odradek.broker.config.table.Settings;
import dev.odradek.broker.config.table.TopicSettings;
import dev.odradek.metadata.ClusterImage;
import dev.odradek.metadata.TopicRestore;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.server.config.AbstractKafkaConfig;
import org.junit.jupiter.api.Test;

/// Checks the declared support level of each setting against the code that reads the setting
/// through its constant. A node logs these levels at startup.
class SettingReadersTest {
    private static final Set<SupportLevel> EFFECTIVE_LEVELS =
            EnumSet.of(
                    SupportLevel.SUPPORTED,
                    SupportLevel.FOR_NEW_LISTENERS,
                    SupportLevel.FOR_CONTROLLERS,
                    SupportLevel.FOR_SASL_LISTENERS,
                    SupportLevel.FOR_TLS_LISTENERS);

    private static final Pattern SECURITY =
            Pattern.compile(
                    "sasl|ssl|security|delegation|principal|auth|password|secret|policy\\.class|early\\.start");

    private static final JavaClasses CLASSES =
            ProductClasses.in(
                    "dev.odradek.broker",
                    "dev.odradek.controller",
                    "dev.odradek.groups",
                    "dev.odradek.log",
                    "dev.odradek.metadata",
                    "dev.odradek.raft");

    /// Names of the classes that act on each setting.
    private static final Map<Setting<?>, Set<String>> READERS = readers();

    private static Map<Setting<?>, Set<String>> readers() {
        Map<Setting<?>, Set<String>> readers = new HashMap<>();
        for (JavaClass table : CLASSES) {
            if (table.getPackageName().equals(Settings.class.getPackageName())) {
                for (JavaField field : table.getFields()) {
                    if (field.getRawType().isEquivalentTo(Setting.class)
                            && Modifier.isStatic(field.reflect().getModifiers())) {
                        readers.put(setting(field.reflect()), readers(field));
                    }
                }
            }
        }
        // The controller's module cannot see the table, so it reads this setting by name.
        readers.put(
                TopicSettings.RESTORE,
                readers(
                        CLASSES.get(TopicRestore.class)
                                .getMethod("of", ClusterImage.class, String.class)));
        return readers;
    }

    private static Setting<?> setting(Field constant) {
        try {
            constant.setAccessible(true);
            return (Setting<?>) constant.get(null);
        } catch (IllegalAccessException e) {
            throw new AssertionError(e);
        }
    }

    private static Set<String> readers(JavaMember member) {
        return member.getAccessesToSelf().stream()
                .map(JavaAccess::getOriginOwner)
                .filter(reader -> !reader.equals(member.getOwner()))
                .map(SettingReadersTest::outermost)
                .map(JavaClass::getSimpleName)
                .filter(reader -> !SettingTests.VALIDATORS.contains(reader))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static JavaClass outermost(JavaClass type) {
        return type.getEnclosingClass().map(SettingReadersTest::outermost).orElse(type);
    }

    /// Returns the classes that act on a setting, or on another setting of which it is a synonym.
    private static Set<String> actors(Setting<?> setting) {
        Set<String> actors = new TreeSet<>(READERS.getOrDefault(setting, Set.of()));
        for (Setting<?> each : Settings.all()) {
            if (setting.scope() == Scope.BROKER
                    && each.synonyms().stream().anyMatch(s -> s.name().equals(setting.name()))) {
                actors.addAll(READERS.getOrDefault(each, Set.of()));
            }
        }
        return actors;
    }

    @Test
    void settingIsDeclaredSupportedIfAndOnlyIfCodeReadsIt() {
        Map<String, String> mismatches = new TreeMap<>();
        for (Setting<?> setting : Settings.all()) {
            Set<String> actors = actors(setting);
            boolean isDeclaredEffective = EFFECTIVE_LEVELS.contains(setting.supportLevel());
            if (isDeclaredEffective == actors.isEmpty()) {
                mismatches.put(
                        setting.scope() + " " + setting,
                        isDeclaredEffective
                                ? "is never read: its definition needs noEffect()"
                                : "is read by "
                                        + actors
                                        + ": its support level must not be "
                                        + setting.supportLevel());
            }
        }
        assertThat(mismatches).isEmpty();
    }

    /// A warning is not enough for security settings: a node that starts must honor them.
    @Test
    void everySecuritySettingOfKafkaIsRead() {
        List<String> names =
                AbstractKafkaConfig.CONFIG_DEF.names().stream()
                        .filter(SECURITY.asPredicate())
                        .toList();

        assertThat(names)
                .contains("sasl.login.refresh.buffer.seconds", "security.providers")
                .allSatisfy(name -> {
                    Setting<?> setting = Settings.find(Scope.BROKER, name);
                    assertThat(setting != null && !actors(setting).isEmpty())
                            .as("%s is read", name)
                            .isTrue();
                });
    }

    /// A value also has no effect if it is read into a record component that is never accessed.
    @Test
    void everyRecordComponentReadFromSettingsIsUsed() {
        Set<String> unused = new TreeSet<>();
        for (JavaClass carrier : carriers()) {
            for (JavaField component : carrier.getFields()) {
                if (!component.getModifiers().contains(JavaModifier.STATIC)
                        && !isUsed(carrier, component)) {
                    unused.add(carrier.getSimpleName() + "." + component.getName());
                }
            }
        }
        assertThat(unused).isEmpty();
    }

    /// Returns the records that are created, directly or through a builder, in code that reads
    /// settings.
    private static Set<JavaClass> carriers() {
        return CLASSES.stream()
                .flatMap(type -> type.getCodeUnits().stream())
                .filter(SettingReadersTest::readsSettings)
                .flatMap(unit ->
                        Stream.concat(
                                unit.getConstructorCallsFromSelf().stream()
                                        .map(JavaAccess::getTargetOwner),
                                unit.getMethodCallsFromSelf().stream()
                                        .filter(call -> call.getName().equals("build"))
                                        .map(call -> call.getTarget().getRawReturnType())))
                .filter(type -> type.isRecord() && CLASSES.contain(type.getName()))
                .collect(Collectors.toSet());
    }

    private static boolean readsSettings(JavaCodeUnit unit) {
        return unit.getFieldAccesses().stream()
                .anyMatch(access -> access.getTarget().getRawType().isEquivalentTo(Setting.class));
    }

    /// Whether the component's accessor is called, directly or through an interface, or another
    /// method of the record reads the component.
    private static boolean isUsed(JavaClass carrier, JavaField component) {
        JavaCodeUnit accessor = carrier.getMethod(component.getName());
        return accessor.getAccessesToSelf().stream()
                        .map(JavaAccess::getOriginOwner)
                        .anyMatch(user -> !user.getName().equals(carrier.getName() + "Builder"))
                || carrier.getAllRawInterfaces().stream()
                        .anyMatch(type -> type.tryGetMethod(component.getName()).isPresent())
                || component.getAccessesToSelf().stream()
                        .map(JavaAccess::getOrigin)
                        .anyMatch(unit -> !unit.equals(accessor) && !unit.isConstructor());
    }
}
