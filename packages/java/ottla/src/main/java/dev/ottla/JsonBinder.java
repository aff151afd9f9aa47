package dev.ottla;

import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Converts parsed JSON to records whose components are named after its fields. Unknown fields are ignored. */
final class JsonBinder {
  /** The name of a component in JSON, if Java reserves that name. */
  @Retention(RetentionPolicy.RUNTIME)
  @interface Name {
    String value();
  }

  /** Looking up a record's components takes far longer than creating the record. */
  private static final ClassValue<RecordComponent[]> COMPONENTS = new ClassValue<>() {
    @Override
    protected RecordComponent[] computeValue(Class<?> type) {
      return type.getRecordComponents();
    }
  };

  private JsonBinder() {}

  static <T> T bind(Object json, Class<T> type) {
    return type.cast(convert(json, type));
  }

  static <T> List<T> bindList(Object json, Class<T> type) {
    List<T> items = new ArrayList<>();
    for (Object item : (List<?>) json) {
      items.add(bind(item, type));
    }
    return Collections.unmodifiableList(items);
  }

  private static Object convert(Object json, Type type) {
    if (json == null) {
      return null;
    } else if (type instanceof ParameterizedType generic && generic.getRawType() == List.class) {
      return ((List<?>) json).stream().map(item -> convert(item, generic.getActualTypeArguments()[0])).toList();
    } else if (type instanceof ParameterizedType generic && generic.getRawType() == Map.class) {
      Map<Object, Object> entries = new LinkedHashMap<>((Map<?, ?>) json);
      entries.replaceAll((name, value) -> convert(value, generic.getActualTypeArguments()[1]));
      return Collections.unmodifiableMap(entries);
    } else if (type == double.class || type == Double.class) {
      return ((Number) json).doubleValue();
    } else if (type == int.class || type == Integer.class) {
      return Math.toIntExact(toLong(json));
    } else if (type == long.class || type == Long.class) {
      return toLong(json);
    } else if (type == Path.class) {
      return Path.of((String) json);
    } else if (type == Instant.class) {
      return Instant.ofEpochMilli(toLong(json));
    } else if (type instanceof Class<?> target && target.isRecord()) {
      return toRecord((Map<?, ?>) json, target);
    } else if (type instanceof Class<?> target && target.isEnum()) {
      return Arrays.stream(target.getEnumConstants()).filter(constant -> constant.toString().equals(json)).findFirst()
          .orElseThrow(() -> new OttlaException("OTTLA_REQUEST_FAILED", json + " is not a " + target.getSimpleName() + "."));
    }
    return json;
  }

  /** JavaScript rounds Long.MAX_VALUE up, so a number that does not fit is clamped instead of overflowing. */
  private static long toLong(Object json) {
    return json instanceof Long exact ? exact : (long) ((Number) json).doubleValue();
  }

  private static Object toRecord(Map<?, ?> fields, Class<?> type) {
    RecordComponent[] components = COMPONENTS.get(type);
    Class<?>[] types = new Class<?>[components.length];
    Object[] values = new Object[components.length];
    for (int i = 0; i < components.length; i++) {
      types[i] = components[i].getType();
      Name renamed = components[i].getAnnotation(Name.class);
      String name = renamed == null ? components[i].getName() : renamed.value();
      boolean isAbsentList = types[i] == List.class && !fields.containsKey(name);
      values[i] = isAbsentList ? List.of() : convert(fields.get(name), components[i].getGenericType());
    }
    try {
      Constructor<?> constructor = type.getDeclaredConstructor(types);
      return constructor.newInstance(values);
    } catch (ReflectiveOperationException | IllegalArgumentException e) {
      throw new OttlaException("OTTLA_REQUEST_FAILED", "The response is not a " + type.getSimpleName() + ".", e);
    }
  }
}
