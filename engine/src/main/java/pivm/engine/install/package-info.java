/**
 * Installation and removal. Each part (folders, manifests, systemd units, a Proxmox user with a
 * role and a token) can be checked, created and removed. A record of the created objects ensures
 * that an uninstall removes those objects and nothing else.
 */
@NullMarked
package pivm.engine.install;

import org.jspecify.annotations.NullMarked;
