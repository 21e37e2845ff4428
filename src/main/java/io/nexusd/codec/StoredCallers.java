package io.nexusd.codec;

import io.nexusd.proto.mqtt.Stored;
import io.nexusd.security.Caller;
import io.nexusd.security.PasswordFile;
import java.util.Set;

/** The form in which the owner of a session moves to another node. */
public final class StoredCallers {
    private StoredCallers() {}

    public static Caller fromStored(Stored.Caller in) {
        return new Caller(
                in.getPrincipal(),
                in.getCredential().startsWith(PasswordFile.CREDENTIAL_PREFIX)
                        ? Caller.Proof.PASSWORD
                        : Caller.Proof.valueOf(in.getProof()),
                in.getAddress(),
                in.getLocal(),
                Set.copyOf(in.getRolesList()),
                in.getCredential(),
                in.getExpiresAtMs());
    }

    public static Stored.Caller.Builder toStored(Caller caller) {
        return Stored.Caller.newBuilder()
                .setPrincipal(caller.principal())
                // The stored format has one proof for passwords and tokens.
                .setProof((caller.proof() == Caller.Proof.PASSWORD ? Caller.Proof.TOKEN : caller.proof()).name())
                .setAddress(caller.address())
                .setLocal(caller.local())
                .addAllRoles(caller.roles())
                .setCredential(caller.credential())
                .setExpiresAtMs(caller.expiresAtMs());
    }
}
