package io.nexusd.model;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** The order of strings by their UTF-8 bytes, which is that of code points. String.compareTo differs: it sorts U+10000 and above before U+E000. */
public final class Utf8Order implements Comparator<String> {
    public static final Utf8Order INSTANCE = new Utf8Order();

    private Utf8Order() {}

    /** The elements of a list that another list lacks. Both are in this order and have no element twice. */
    public static List<String> without(List<String> list, List<String> other) {
        List<String> rest = new ArrayList<>();
        int at = 0;
        for (String one : list) {
            // Most elements are in both lists, and equals is much faster than compare.
            while (at < other.size() && !other.get(at).equals(one) && INSTANCE.compare(other.get(at), one) < 0) {
                at++;
            }
            if (at < other.size() && other.get(at).equals(one)) {
                at++;
            } else {
                rest.add(one);
            }
        }
        return rest;
    }

    @Override
    public int compare(String a, String b) {
        int length = Math.min(a.length(), b.length());
        for (int i = 0; i < length; i++) {
            char x = a.charAt(i);
            char y = b.charAt(i);
            if (x != y) {
                boolean bothSurrogate = Character.isSurrogate(x) && Character.isSurrogate(y);
                if (!bothSurrogate && Character.isSurrogate(x)) {
                    return 1;
                }
                if (!bothSurrogate && Character.isSurrogate(y)) {
                    return -1;
                }
                return Character.compare(x, y);
            }
        }
        return Integer.compare(a.length(), b.length());
    }
}
