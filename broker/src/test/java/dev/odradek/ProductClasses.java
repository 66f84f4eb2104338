package dev.odradek;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;

/// Imports classes for ArchUnit, without tests and without the fixture jars of other modules.
public final class ProductClasses {
    private ProductClasses() {}

    public static JavaClasses in(String... packages) {
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("-tests.jar"))
                .importPackages(packages);
    }
}
