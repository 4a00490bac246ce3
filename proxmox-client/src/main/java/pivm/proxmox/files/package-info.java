/**
 * Reads the cluster file system {@code /etc/pve}, or a copy of it. This provides the configs of all
 * guests in the cluster and the latest status of the nodes without any API call. A missing file
 * means that its data is unknown; it is not an error.
 */
@NullMarked
package pivm.proxmox.files;

import org.jspecify.annotations.NullMarked;
