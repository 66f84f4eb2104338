package dev.odradek.compat.plugins;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.reflect.AccessFlag;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;

/// Resolves references to Kafka's classes against a class path, without running any code. The JVM
/// resolves a reference only when it is first executed, so starting a program proves little.
///
/// Class names are in internal form, such as `org/apache/kafka/common/Uuid`.
final class Linker implements AutoCloseable {
    private final URLClassLoader classPath;
    private final Map<String, Optional<ClassModel>> models = new HashMap<>();

    /// A field or method.
    record Member(String name, String descriptor, boolean isVisible, boolean isAbstract) {
        boolean matches(String otherName, String otherDescriptor) {
            return name.equals(otherName) && descriptor.equals(otherDescriptor);
        }
    }

    Linker(List<Path> jars) throws IOException {
        List<URL> urls = new ArrayList<>();
        for (Path jar : jars) {
            urls.add(jar.toUri().toURL());
        }
        classPath =
                new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    /// Returns the names of the classes in a jar.
    static List<String> classesIn(Path jar) throws IOException {
        try (var zip = new ZipFile(jar.toFile())) {
            return zip.stream()
                    .map(ZipEntry::getName)
                    .filter(name -> name.endsWith(".class"))
                    .map(name -> name.substring(0, name.length() - ".class".length()))
                    .toList();
        }
    }

    /// Returns a line for each reference to Kafka's classes that does not resolve, and for each
    /// abstract method that a concrete class leaves unimplemented.
    List<String> errorsOf(String name) {
        ClassModel model = find(name).orElseThrow();
        List<String> errors = new ArrayList<>();
        for (PoolEntry entry : model.constantPool()) {
            if (entry instanceof ClassEntry type
                    && isKafka(type)
                    && find(type.asInternalName()).isEmpty()) {
                errors.add(name + " uses " + type.asInternalName());
            } else if (entry instanceof MemberRefEntry used && isKafka(used.owner())) {
                String owner = used.owner().asInternalName();
                if (!has(owner, used.name().stringValue(), used.type().stringValue())) {
                    errors.add(name + " uses " + owner + "." + used.name() + used.type());
                }
            }
        }
        if (!model.flags().has(AccessFlag.ABSTRACT)) {
            List<Member> all = hierarchy(name).flatMap(Linker::members).toList();
            for (Member required : all.stream().filter(Member::isAbstract).toList()) {
                if (all.stream()
                        .noneMatch(each ->
                                !each.isAbstract()
                                        && each.matches(required.name(), required.descriptor()))) {
                    errors.add(name + " does not implement " + required.name());
                }
            }
        }
        return errors;
    }

    /// Whether a class declares or inherits a member.
    boolean has(String owner, String name, String descriptor) {
        Stream<ClassModel> searched =
                name.equals("<init>") ? find(owner).stream() : hierarchy(owner);
        return searched.flatMap(Linker::members).anyMatch(each -> each.matches(name, descriptor));
    }

    /// Returns the public and protected members of a class; none if the class is not public.
    Stream<Member> apiOf(String name) {
        return find(name).stream()
                .filter(model -> model.flags().has(AccessFlag.PUBLIC))
                .flatMap(Linker::members)
                .filter(Member::isVisible);
    }

    private static boolean isKafka(ClassEntry type) {
        return type.asInternalName().matches("(org/apache/)?kafka/.*");
    }

    private static Stream<Member> members(ClassModel model) {
        return Stream.concat(
                model.fields().stream()
                        .map(field ->
                                member(
                                        field.fieldName().stringValue(),
                                        field.fieldType().stringValue(),
                                        field.flags().flagsMask())),
                model.methods().stream()
                        .map(method ->
                                member(
                                        method.methodName().stringValue(),
                                        method.methodType().stringValue(),
                                        method.flags().flagsMask())));
    }

    private static Member member(String name, String descriptor, int flags) {
        return new Member(
                name,
                descriptor,
                (flags & (ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED)) != 0,
                (flags & ClassFile.ACC_ABSTRACT) != 0);
    }

    /// Returns a class and all its supertypes.
    private Stream<ClassModel> hierarchy(String name) {
        return find(name).stream()
                .flatMap(model ->
                        Stream.concat(
                                Stream.of(model),
                                Stream.concat(
                                                model.superclass().stream(),
                                                model.interfaces().stream())
                                        .flatMap(parent -> hierarchy(parent.asInternalName()))));
    }

    private Optional<ClassModel> find(String name) {
        return models.computeIfAbsent(
                name,
                _ -> {
                    try (InputStream in = classPath.getResourceAsStream(name + ".class")) {
                        return in == null
                                ? Optional.empty()
                                : Optional.of(ClassFile.of().parse(in.readAllBytes()));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                });
    }

    @Override
    public void close() throws IOException {
        classPath.close();
    }
}
