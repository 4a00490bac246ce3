/** Tests of what earlier releases and other versions of Proxmox rely on. */
@NullMarked
package pivm.cli.compatibility;

import org.jspecify.annotations.NullMarked;
