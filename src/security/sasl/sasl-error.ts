/** A SASL exchange failed. The message never contains a secret or a part of a SASL message. */
export class SaslError extends Error {
  override name = 'SaslError';
}
