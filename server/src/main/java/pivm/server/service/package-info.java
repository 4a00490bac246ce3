/**
 * The interface between the web server and the manager: the requests, and the data shown on each
 * page.
 */
@NullMarked
package pivm.server.service;

import org.jspecify.annotations.NullMarked;
