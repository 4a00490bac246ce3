/**
 * Codecs for guest configurations: property strings, sizes, volumes, config files, and comparison
 * by meaning. They are pure functions based on {@link pivm.proxmox.schema}.
 */
@NullMarked
package pivm.proxmox.config;

import org.jspecify.annotations.NullMarked;
