/** What a front end can ask the manager for, as plain data. */
@NullMarked
package pivm.engine.request;

import org.jspecify.annotations.NullMarked;
