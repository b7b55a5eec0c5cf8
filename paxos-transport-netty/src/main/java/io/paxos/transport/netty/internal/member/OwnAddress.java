// SPDX-License-Identifier: Apache-2.0
package io.paxos.transport.netty.internal.member;

import io.netty.util.NetUtil;
import io.paxos.transport.netty.internal.connect.Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The address on which a member listens. Debian maps a machine's own name to 127.0.1.1, which no other machine reaches.
 *
 * @param configured the setting {@code bind}, or the member's entry among the peers
 * @param others the addresses of the other members
 */
public record OwnAddress(Address configured, Collection<Address> others) {

    /** Returns the address to bind. Blocks during the name lookup. */
    public Address select() {
        Address named = isOwn(configured.host()) ? configured : shortNameIfOwn();
        return new OwnAddress(named, others).avoidLoopback();
    }

    /**
     * For some time, DNS lacks the name of a new pod, such as {@code shop-0.shop}, or has its previous address. But the
     * pod's hosts file has {@code shop-0} from the beginning.
     */
    private Address shortNameIfOwn() {
        String shortName = configured.host().replaceFirst("\\..*", "");
        boolean isName = NetUtil.createByteArrayFromIpAddressString(configured.host()) == null;
        return isName && !shortName.isEmpty() && isOwn(shortName)
                ? new Address(shortName, configured.port())
                : configured;
    }

    private static boolean isOwn(String host) {
        try {
            return Stream.of(InetAddress.getAllByName(host)).anyMatch(Address::isLocal);
        } catch (UnknownHostException unknown) {
            return false;
        }
    }

    private Address avoidLoopback() {
        if (!isMeantForOtherMachines() || others.stream().anyMatch(this::seemsLocal)) {
            return configured;
        }
        try {
            return select(Address::isLocal, InetAddress.getAllByName(configured.host()));
        } catch (UnknownHostException unknown) {
            return configured; // The bind reports this.
        }
    }

    /** Replaces a name by an address that other machines reach, if the name would otherwise select loopback. */
    Address select(Predicate<InetAddress> isLocal, InetAddress... ofName) {
        return Stream.of(ofName).noneMatch(InetAddress::isLoopbackAddress)
                ? configured
                : Stream.of(ofName)
                        .filter(each -> !each.isLoopbackAddress() && !each.isLinkLocalAddress() && isLocal.test(each))
                        .findFirst()
                        .map(each -> new Address(NetUtil.toAddressString(each), configured.port()))
                        .orElse(configured);
    }

    /** Returns why other machines cannot reach the bound address, if they seem to need it. */
    public Optional<String> problemOf(InetAddress bound) {
        return bound.isLoopbackAddress() && isMeantForOtherMachines()
                ? Optional.of("this node listens on " + NetUtil.toAddressString(bound) + ", because its name "
                        + configured.host() + " means loopback here. Other machines cannot connect: set bind to"
                        + " 0.0.0.0, or correct /etc/hosts")
                : Optional.empty();
    }

    private boolean isMeantForOtherMachines() {
        return !configured.isLoopback() && !others.stream().allMatch(this::seemsLocal);
    }

    private boolean seemsLocal(Address other) {
        return other.isLoopback() || other.host().equalsIgnoreCase(configured.host());
    }
}
