package io.nexusd.core.jobs.groups;

import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The keys of the groups whose members or jobs have changed. A tick visits these groups instead of all. Does no I/O. Not thread-safe. */
public final class GroupChanges {
    /** The changes that one user has yet to take. */
    public final class Reader {
        private Set<String> unread = new LinkedHashSet<>();

        /** The keys since the last call, also those of groups that have ended. The caller may change the set. */
        public Set<String> take() {
            readers.forEach(reader -> reader.unread.addAll(latest));
            latest.clear();
            last = "";
            Set<String> taken = unread;
            unread = new LinkedHashSet<>();
            return taken;
        }
    }

    private final List<Reader> readers = new ArrayList<>();

    /** Each step of a job is a change, so these keys go to the readers only when one asks. */
    private final Set<String> latest = new LinkedHashSet<>();

    private String last = "";

    /** To be called before the first tick. */
    public Reader newReader() {
        readers.add(new Reader());
        return readers.getLast();
    }

    public void add(String key) {
        if (!key.equals(last)) {
            last = key;
            latest.add(key);
        }
    }
}
