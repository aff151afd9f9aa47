package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/** One version of a subject. {@code schema} is the canonical text. */
public record RegisteredSchema(String subject, int version, int id, SchemaType type, @RecentlyNullable String guid,
    String schema, List<SchemaReference> references) {}
