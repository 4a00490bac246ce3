/**
 * What nearly everybody does, on a real Proxmox VE. Each journey types the manual's commands at a
 * terminal, and is judged from inside its guests. docs/testing.md lists the variables they need.
 */
@NullMarked
package pivm.cli.journeys;

import org.jspecify.annotations.NullMarked;
