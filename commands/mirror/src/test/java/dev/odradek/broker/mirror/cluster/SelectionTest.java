package dev.odradek.broker.mirror.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.odradek.broker.mirror.cluster.Selection.Names;
import java.util.List;
import java.util.regex.PatternSyntaxException;
import org.junit.jupiter.api.Test;

class SelectionTest {
    private static final List<String> NAMES = List.of("a", "aa", "aaa", "b", "a,b", "c");

    private static List<String> selected(String text) {
        return NAMES.stream().filter(Selection.of(text)).toList();
    }

    @Test
    void selectsEachItemOfAList() {
        assertEquals(List.of("aa", "c"), selected("aa,c"));
        assertEquals(List.of("aa", "c"), selected(" aa , c,"));
    }

    @Test
    void selectsANameWithACommaAsWellAsTheItems() {
        assertEquals(List.of("a", "b", "a,b"), selected("a,b"));
    }

    @Test
    void leavesACommaInBracketsOrAnEscapedOneToItsExpression() {
        assertEquals(List.of("aa", "aaa", "c"), selected("a{2,3},c"));
        assertEquals(List.of("a,b", "c"), selected("a[,;]b,c"));
        assertEquals(List.of("a,b", "c"), selected("(a,b),c"));
        assertEquals(List.of("a,b", "c"), selected("a\\,b,c"));
        assertEquals(List.of("a,b", "c"), selected("\\Qa,b\\E,c"));
        assertEquals(List.of("a,b"), selected("\\Qa,b"));
    }

    @Test
    void selectsNothingForAnEmptyList() {
        assertEquals(List.of(), selected(""));
    }

    @Test
    void rejectsAnInvalidExpression() {
        assertThrows(PatternSyntaxException.class, () -> Selection.of("a,(b"));
    }

    @Test
    void prefersAnExclusionToAnInclusion() {
        var selection =
                new Selection(
                        List.of(Names.parse("a+"), Names.parse("b")), List.of(Names.parse("aa")));

        assertEquals(List.of("a", "aaa", "b"), NAMES.stream().filter(selection).toList());
        assertTrue(selection.excludes("aa"));
        assertFalse(selection.excludes("c"));
        assertEquals("a+,b except aa", selection.toString());
    }

    @Test
    void namesTheItemsThatMatchNothing() {
        assertEquals(List.of("d"), Selection.of("c,d").unmatched(NAMES));
        assertEquals(List.of(), Selection.of("x,y").unmatched(List.of("x,y")));
    }
}
