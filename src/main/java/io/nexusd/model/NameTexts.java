package io.nexusd.model;

/** The texts about subscriptions with a name that programs recognize. */
public final class NameTexts {
    /** Part of the text with which a subscription loses its name. */
    public static final String TAKEN_OVER = "was taken over by a newer connection";

    private NameTexts() {}
}
