/**
 * Installation and removal. Each part (folders, manifests, systemd units, a Proxmox user with a
 * role and a token) can be checked, created and removed. PIVM records the objects that it creates,
 * so that an uninstall removes those objects and nothing else.
 */
@NullMarked
package pivm.engine.procedures.install;

import org.jspecify.annotations.NullMarked;
