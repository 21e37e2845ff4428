/** The queries and actions of operators, each declared once. Start at {@code Operations}. */
package io.nexusd.frontend.admin.operation;
