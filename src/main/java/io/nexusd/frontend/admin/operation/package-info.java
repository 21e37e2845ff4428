/** The queries and actions of operators that are declared once for gRPC and the admin API. Start at {@code Operation}. */
package io.nexusd.frontend.admin.operation;
