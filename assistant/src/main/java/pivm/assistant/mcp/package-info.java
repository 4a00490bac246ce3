/** Exposes the tools over the Model Context Protocol. Only this package uses the SDK. */
@NullMarked
package pivm.assistant.mcp;

import org.jspecify.annotations.NullMarked;
