/** The part of this node in surveys: it starts them for operators, and answers and relays those of other nodes. */
package io.nexusd.frontend.admin.survey;
