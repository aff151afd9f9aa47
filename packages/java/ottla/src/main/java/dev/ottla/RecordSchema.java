package dev.ottla;

import androidx.annotation.RecentlyNullable;

/**
 * The schema that a key or a value names.
 *
 * @param message the full name of the Protobuf message, or null
 * @param idIn {@code "header"} if a header names the schema, {@code "none"} if the record does not, or else null
 */
public record RecordSchema(int id, SchemaType type, @RecentlyNullable String message, @RecentlyNullable String idIn) {}
