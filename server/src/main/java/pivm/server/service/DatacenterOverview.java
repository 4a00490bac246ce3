package pivm.server.service;

import org.jspecify.annotations.Nullable;

/**
 * Everything that the Datacenter tab covers.
 *
 * @param networks null if they couldn't be read
 * @param images null if they couldn't be read, or not in time
 */
public record DatacenterOverview(
    DatacenterView objects, @Nullable NetworksView networks, @Nullable ImagesView images) {}
