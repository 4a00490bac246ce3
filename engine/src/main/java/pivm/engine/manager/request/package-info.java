/** What a front end can ask for: requests, their stored form and their wording. */
@NullMarked
package pivm.engine.manager.request;

import org.jspecify.annotations.NullMarked;
