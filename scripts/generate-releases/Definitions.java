import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

import com.fasterxml.jackson.databind.ObjectMapper;
import org.apache.kafka.common.config.ConfigDef;
import scala.jdk.javaapi.CollectionConverters;

/**
 * Prints the settings of the Apache Kafka release on the class path, and the names of its APIs, as JSON. The classes
 * that define them moved between releases, so they are found by reflection.
 */
public final class Definitions {
    private static final String CONFIG = "org.apache.kafka.server.config.";
    private static final String GROUP = "org.apache.kafka.coordinator.group.GroupConfig";

    public static void main(String[] args) throws Exception {
        Map<Short, String> apiNames = new TreeMap<>();
        for (var api : org.apache.kafka.common.protocol.ApiKeys.values()) apiNames.put(api.id, api.name);
        System.out.println(new ObjectMapper().writeValueAsString(
            Map.of("apiNames", apiNames, "topic", topic(), "broker", broker(), "group", group())));
    }

    private static Object topic() throws Exception {
        var rows = rows(member("org.apache.kafka.storage.internals.log.LogConfig#configKeys", "kafka.log.LogConfig$#configKeys").orElseThrow());
        addSynonyms(rows, member(CONFIG + "ServerTopicConfigSynonyms#TOPIC_CONFIG_SYNONYMS", "kafka.log.LogConfig$#TopicConfigSynonyms").orElseThrow());
        return rows;
    }

    private static Object broker() throws Exception {
        var rows = rows(member("kafka.server.KafkaConfig$#configDef", "kafka.server.KafkaConfig$#configKeys").orElseThrow());
        var modes = map(member(CONFIG + "DynamicBrokerConfig#dynamicConfigUpdateModes", "kafka.server.DynamicBrokerConfig$#dynamicConfigUpdateModes").orElseThrow());
        for (var row : rows.entrySet()) {
            if (modes.containsKey(row.getKey())) row.getValue().put("dynamic", modes.get(row.getKey()));
            List<?> synonyms = brokerSynonyms(row.getKey());
            if (synonyms.size() > 1) row.getValue().put("synonyms", synonyms);
        }
        // Most releases define the replication throttles separately, because they can only be set dynamically.
        String throttles = "kafka.server.DynamicConfig$Broker$#";
        rows(member(CONFIG + "DynamicConfig$Broker#configKeys", throttles + "configKeys", throttles + "brokerConfigDef").orElseThrow()).forEach((name, row) -> {
            row.put("dynamic", "cluster-wide");
            rows.putIfAbsent(name, row);
        });
        return rows;
    }

    private static Object group() throws Exception {
        var rows = rows(member(GROUP + "#CONFIG_DEF", GROUP + "#CONFIG").orElse(Map.of()));
        addSynonyms(rows, member(GROUP + "#ALL_GROUP_CONFIG_SYNONYMS").orElse(Map.of()));
        return rows;
    }

    private static Map<String, Map<String, Object>> rows(Object definition) {
        Map<String, Map<String, Object>> rows = new TreeMap<>();
        for (Object value : map(definition).values()) {
            var key = (ConfigDef.ConfigKey) value;
            Map<String, Object> row = new TreeMap<>();
            row.put("type", key.type.name());
            row.put("defaultText", key.hasDefault() ? ConfigDef.convertToString(key.defaultValue, key.type) : null);
            String valid = key.validator == null ? "" : key.validator.toString();
            // A validator without a description prints its class and identity hash.
            if (!valid.isEmpty() && !valid.matches(".*@\\p{XDigit}+")) row.put("valid", valid);
            rows.put(key.name, row);
        }
        return rows;
    }

    private static void addSynonyms(Map<String, Map<String, Object>> rows, Object brokerNames) throws Exception {
        for (var row : rows.entrySet()) {
            Object name = map(brokerNames).get(row.getKey());
            if (name instanceof Optional<?> optional) name = optional.orElse(null);
            if (name != null) row.getValue().put("synonyms", brokerSynonyms((String) name));
        }
    }

    private static List<?> brokerSynonyms(String name) throws Exception {
        for (String owner : List.of(CONFIG + "DynamicBrokerConfig", "kafka.server.DynamicBrokerConfig")) {
            try {
                Object names = Class.forName(owner).getMethod("brokerConfigSynonyms", String.class, boolean.class).invoke(null, name, false);
                return names instanceof scala.collection.Seq<?> sequence ? CollectionConverters.asJava(sequence) : (List<?>) names;
            } catch (ClassNotFoundException | NoSuchMethodException moved) {
                continue;
            }
        }
        throw new IllegalStateException("This release has no brokerConfigSynonyms in a known class.");
    }

    private static Map<?, ?> map(Object value) {
        if (value instanceof ConfigDef definition) return definition.configKeys();
        return value instanceof scala.collection.Map<?, ?> scalaMap ? CollectionConverters.asJava(scalaMap) : (Map<?, ?>) value;
    }

    /** Reads the first getter or field that exists. A candidate is written Class#member, and a Scala object's name ends in $. */
    private static Optional<Object> member(String... candidates) throws Exception {
        for (String candidate : candidates) {
            String[] parts = candidate.split("#");
            try {
                Class<?> owner = Class.forName(parts[0]);
                Object target = parts[0].endsWith("$") ? owner.getField("MODULE$").get(null) : null;
                for (Method method : owner.getMethods()) {
                    if (method.getName().equals(parts[1])) return Optional.of(method.invoke(target));
                }
                Field field = owner.getDeclaredField(parts[1]);
                field.setAccessible(true);
                return Optional.of(field.get(target));
            } catch (ClassNotFoundException | NoSuchFieldException moved) {
                continue;
            }
        }
        return Optional.empty();
    }
}
