/** A failure whose message is written for the user. It goes to standard error, and the command exits with 1. */
export class ToolError extends Error {
  override name = 'ToolError';
}
