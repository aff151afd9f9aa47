package dev.ottla;

import androidx.annotation.RecentlyNullable;
import java.util.List;

/**
 * A version and its subject.
 *
 * @param schema the canonical text
 * @param versions the subject's versions that are not deleted
 * @param compatibility the subject's own level, or else the global one
 */
public record SchemaDetails(String subject, int version, int id, SchemaType type, @RecentlyNullable String guid,
    String schema, List<SchemaReference> references, List<Integer> versions, CompatibilityLevel compatibility,
    List<Referrer> referencedBy) {
  /** A version that refers to this one. */
  public record Referrer(String subject, int version) {}
}
