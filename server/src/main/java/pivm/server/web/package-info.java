/**
 * The web server process, which handles logins, forms and live updates over HTTPS. This process has
 * no permissions on the cluster.
 */
@NullMarked
package pivm.server.web;

import org.jspecify.annotations.NullMarked;
