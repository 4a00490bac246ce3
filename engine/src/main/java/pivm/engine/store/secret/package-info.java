/**
 * Reads the secrets to which manifests and settings refer, from the environment, files and systemd
 * credentials. No pure package depends on this package, and each secret is read only by the step
 * that sends it to Proxmox.
 */
@NullMarked
package pivm.engine.store.secret;

import org.jspecify.annotations.NullMarked;
