/** Writes a system property for JAVA_TOOL_OPTIONS, in which the JVM knows both kinds of quotes but no escapes. */
export function jvmProperty(name: string, value: string): string {
  const quoted = /[\s'"]/.test(value) ? `"${value.replaceAll('"', `"'"'"`)}"` : value;
  return `-D${name}=${quoted}`;
}
