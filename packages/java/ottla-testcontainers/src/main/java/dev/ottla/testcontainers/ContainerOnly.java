package dev.ottla.testcontainers;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.testcontainers.containers.GenericContainer;

/** Refuses the settings that only a real container can honour. It compares state, so it also covers the setters. */
final class ContainerOnly {
  private final Map<String, String> defaults;

  ContainerOnly(GenericContainer<?> container) {
    defaults = settingsOf(container);
  }

  static UnsupportedOperationException refusal(String subject) {
    return new UnsupportedOperationException(subject + " needs a real container, but OttlaContainer runs the broker as a "
        + "child process. Remove the call, or run Ottla's image in a KafkaContainer. "
        + "See docs/start/containers.md in Ottla's repository.");
  }

  void refuseChanges(GenericContainer<?> container) {
    settingsOf(container).forEach((method, value) -> {
      if (!value.equals(defaults.get(method))) {
        throw refusal(method);
      }
    });
  }

  @SuppressWarnings("deprecation")
  private static Map<String, String> settingsOf(GenericContainer<?> container) {
    Map<String, String> settings = new LinkedHashMap<>();
    settings.put("withNetwork", String.valueOf(container.getNetwork() != null));
    settings.put("withNetworkMode", String.valueOf(container.getNetworkMode()));
    settings.put("withExtraHost", container.getExtraHosts().toString());
    settings.put("withAccessToHost", String.valueOf(container.isHostAccessible()));
    settings.put("addLink", container.getLinkedContainers().keySet().toString());
    settings.put("withCommand", Arrays.toString(container.getCommandParts()));
    settings.put("withWorkingDirectory", String.valueOf(container.getWorkingDirectory()));
    settings.put("withPrivilegedMode", String.valueOf(container.isPrivilegedMode()));
    settings.put("withTmpFs", String.valueOf(container.getTmpFsMapping()));
    settings.put("withSharedMemorySize", String.valueOf(container.getShmSize()));
    settings.put("withCreateContainerCmdModifier", container.getCreateContainerCmdModifiers().toString());
    settings.put("A startup check or minimum running duration", container.getStartupCheckStrategy().getClass().getName());
    settings.put("Mounting or copying a file",
        List.of(container.getBinds(), container.getVolumesFroms(), container.getCopyToFileContainerPathMap()).toString());
    return settings;
  }
}
