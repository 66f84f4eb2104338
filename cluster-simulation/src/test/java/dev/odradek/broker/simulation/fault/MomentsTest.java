package dev.odradek.broker.simulation.fault;

import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import dev.odradek.ProductClasses;
import dev.odradek.base.check.Moment;
import dev.odradek.broker.simulation.cluster.Trait;
import dev.odradek.sim.FaultKind;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MomentsTest {
    private static final JavaClasses PRODUCT = ProductClasses.in("dev.odradek");

    /// A command line may name a moment, a trait or a fault kind in the same place.
    @Test
    void namesAreUnique() {
        var names = new ArrayList<String>();
        Moments.ALL.forEach(moment -> names.add(moment.name()));
        Stream.of(Trait.values()).forEach(trait -> names.add(trait.name()));
        Stream.of(FaultKind.values()).forEach(kind -> names.add(kind.name()));

        assertThat(names).doesNotHaveDuplicates();
    }

    @Test
    void listsEveryMomentOfTheProduct() {
        List<Moment> declared =
                PRODUCT.stream()
                        .filter(JavaClass::isEnum)
                        .filter(type -> type.isAssignableTo(Moment.class))
                        .flatMap(type -> Stream.of(type.reflect().getEnumConstants()))
                        .map(Moment.class::cast)
                        .toList();

        assertThat(Moments.ALL).containsExactlyInAnyOrderElementsOf(declared);
    }

    @Test
    void productMarksEveryMoment() {
        assertThat(Moments.ALL).allMatch(MomentsTest::isUsedOutsideItsEnum);
    }

    private static boolean isUsedOutsideItsEnum(Moment moment) {
        JavaClass type = PRODUCT.get(moment.getClass());
        return type.getField(moment.name()).getAccessesToSelf().stream()
                .anyMatch(access -> !access.getOriginOwner().equals(type));
    }
}
