package dev.ottla;

import androidx.annotation.RecentlyNullable;

/**
 * Whether an operation is allowed, and why.
 *
 * @param reason {@code acl}, {@code no-acl}, {@code super-user} or {@code no-authorizer}
 * @param acl the ACL that decides, or null for another reason
 */
public record AclDecision(boolean allowed, String reason, @RecentlyNullable Acl acl, String message) {}
