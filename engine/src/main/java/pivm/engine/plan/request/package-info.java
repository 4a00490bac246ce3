/** The stored form of requests, and their wording. */
@NullMarked
package pivm.engine.plan.request;

import org.jspecify.annotations.NullMarked;
