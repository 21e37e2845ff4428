/** The JSON of the routes whose released names differ from those of their messages. Start at {@code aliases.txt}. */
package io.nexusd.frontend.admin.json;
