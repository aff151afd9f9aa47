package dev.ottla;

/** A snapshot with its content. Pass it to {@link Ottla.Builder#from(ExportedSnapshot)}, or save the JSON to a file. */
public record ExportedSnapshot(String json) {
  @Override
  public String toString() {
    return "ExportedSnapshot[" + json.length() + " characters]";
  }
}
