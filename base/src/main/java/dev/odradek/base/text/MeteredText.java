package dev.odradek.base.text;

/// A view of one text after another, which runs a check while they are read. A matcher reads every
/// character through it, so an exception from the check is the only way to interrupt a match.
public final class MeteredText implements CharSequence {
    /// The number of reads between two checks. The largest [LinearPattern] needs a few milliseconds
    /// for each.
    public static final int READS_PER_CHECK = 256;

    private final Runnable check;
    private CharSequence text = "";
    private long reads;

    public MeteredText(Runnable check) {
        this.check = check;
    }

    /// Makes this a view of `next`, and returns it.
    public MeteredText of(CharSequence next) {
        text = next;
        return this;
    }

    /// Returns the number of characters that have been read from all texts.
    long reads() {
        return reads;
    }

    @Override
    public char charAt(int index) {
        if (++reads % READS_PER_CHECK == 0) {
            check.run();
        }
        return text.charAt(index);
    }

    @Override
    public int length() {
        return text.length();
    }

    @Override
    public CharSequence subSequence(int start, int end) {
        return text.subSequence(start, end);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
