package dev.ottla;

import androidx.annotation.RecentlyNullable;

/** A moment at which a crash would do the most harm. The broker holds the application there. The group may be null. */
public record CrashMoment(int number, String description, String clientId, @RecentlyNullable String group) {}
