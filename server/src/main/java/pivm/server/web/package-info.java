/**
 * The web server process, which handles logins, forms and live updates over HTTPS. It has no
 * permissions of its own.
 */
@NullMarked
package pivm.server.web;

import org.jspecify.annotations.NullMarked;
