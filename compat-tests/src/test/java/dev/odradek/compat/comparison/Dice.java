package dev.odradek.compat.comparison;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;

/// Seeded random choices.
final class Dice {
    private final long seed;
    private final SplittableRandom random;

    Dice(long seed) {
        this.seed = seed;
        this.random = new SplittableRandom(seed);
    }

    /// Returns dice that depend only on the seed and the name, not on earlier choices.
    Dice named(String name) {
        return new Dice(new SplittableRandom(seed ^ ((long) name.hashCode() << 32)).nextLong());
    }

    boolean oneIn(int count) {
        return random.nextInt(count) == 0;
    }

    int below(int bound) {
        return random.nextInt(bound);
    }

    /// Returns one of the numbers.
    long number(long... numbers) {
        return numbers[random.nextInt(numbers.length)];
    }

    /// Returns a limit, or a number next to it, within the range of an `int` that is not negative.
    int near(long limit) {
        return Math.clamp(Math.min(limit, Integer.MAX_VALUE) + below(3) - 1, 0, Integer.MAX_VALUE);
    }

    <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    /// Returns at least one of the choices, in random order.
    <T> List<T> some(List<T> choices) {
        List<T> shuffled = new ArrayList<>(choices);
        Collections.shuffle(shuffled, random);
        return shuffled.subList(0, 1 + below(choices.size()));
    }

    byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }
}
