/** The actions that commands, the web page and assistants offer, with their parameters. */
@NullMarked
package pivm.engine.model.action;

import org.jspecify.annotations.NullMarked;
