/** The bytes are not a valid message, or a value cannot be encoded in the requested version. */
export class WireError extends Error {
  override name = 'WireError';
}
