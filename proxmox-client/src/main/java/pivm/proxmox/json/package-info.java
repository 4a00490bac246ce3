/**
 * A small JSON tree built on Jackson's streaming parser. It avoids reflection so that commands
 * start quickly.
 */
@NullMarked
package pivm.proxmox.json;

import org.jspecify.annotations.NullMarked;
