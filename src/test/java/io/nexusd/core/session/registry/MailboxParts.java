package io.nexusd.core.session.registry;

import io.nexusd.core.session.queue.Backlog;
import io.nexusd.core.session.queue.DeliveryQueue;
import java.lang.reflect.Field;

/** The private parts of a mailbox, for model tests that take single steps on them. */
public final class MailboxParts {
    private MailboxParts() {}

    public static DeliveryQueue queue(Session session) {
        return (DeliveryQueue) part(session, "queue");
    }

    public static Backlog backlog(Session session) {
        return (Backlog) part(session, "backlog");
    }

    private static Object part(Session session, String name) {
        try {
            Field field = Mailbox.class.getDeclaredField(name);
            field.setAccessible(true);
            return field.get(session.mailbox());
        } catch (ReflectiveOperationException e) {
            throw new LinkageError(name, e);
        }
    }
}
