package dev.ottla;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Field;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The base of the generated results. Unlike a record, such a class can gain a field without breaking its callers. */
abstract class Result {
  /** The name of a field in JSON, if Java reserves that name. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface JsonName {
    String value();
  }

  private final Map<String, Object> values = new LinkedHashMap<>();

  /** A list that the broker does not send is empty. */
  static Result fromJson(Map<?, ?> json, Class<?> type) {
    try {
      Result result = (Result) type.getDeclaredConstructor().newInstance();
      for (Field field : type.getDeclaredFields()) {
        // Coverage tools add synthetic fields.
        if (!field.isSynthetic()) {
          JsonName renamed = field.getAnnotation(JsonName.class);
          String name = renamed == null ? field.getName() : renamed.value();
          Object value = field.getType() == List.class && !json.containsKey(name)
              ? List.of() : JsonBinder.convert(json.get(name), field.getGenericType());
          field.setAccessible(true);
          field.set(result, value);
          result.values.put(name, value);
        }
      }
      return result;
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      throw new OttlaException("OTTLA_REQUEST_FAILED", "The response is not a " + type.getSimpleName() + ".", e);
    }
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof Result that && getClass() == that.getClass() && values.equals(that.values);
  }

  @Override
  public int hashCode() {
    return values.hashCode();
  }

  @Override
  public String toString() {
    return getClass().getSimpleName() + values;
  }
}
