/** A warning says that a successful result may be incomplete, where the result itself has no field for that. */

export const WARNING_HEADER = 'ottla-warning';

export function warnCaller(message: string): void {
  process.emitWarning(message, { type: 'OttlaWarning' });
}

/** Clients agree only on how to read the ASCII characters of a header. */
export function headerText(message: string): string {
  return message.replace(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
}
