package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/** A group with its topics. The member count and the lag are null if they are unknown. */
public record GroupOverview(String id, String type, String protocolType, String state,
    @RecentlyNullable Integer memberCount, List<String> topics, @RecentlyNullable Long lag) {}
