/** Joins the observed changes with PIVM's runs and Proxmox's logs. */
@NullMarked
package pivm.engine.answers.timeline;

import org.jspecify.annotations.NullMarked;
