package pivm.simulator.state;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What a guest really has, which isn't always what its configuration says. A stopped guest has no
 * addresses and no route.
 *
 * @param addresses with their prefixes, by the key of their card; a leased one comes first
 * @param gateway that of its default IPv4 route; null if it has none
 * @param connected true if a card is plugged in, and has an address that is static or was leased in
 *     its present network
 * @param cloudInit the settings that cloud-init read at the last start; empty without its drive
 * @param repeatedFirstBoots how often cloud-init took a system that had run before for a new one
 */
public record Inside(
    String hostname,
    Map<String, List<String>> addresses,
    @Nullable String gateway,
    boolean connected,
    Map<String, String> cloudInit,
    int repeatedFirstBoots) {}
