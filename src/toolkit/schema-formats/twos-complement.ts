/** Avro and Confluent's Protobuf type store the digits of a decimal in the same form. */

/** Returns the big-endian two's complement in `size` bytes, or else in as few as possible. */
export function twosComplement(value: bigint, size: number | null): Buffer {
  const length = size ?? ((value < 0n ? ~value : value).toString(2).length >> 3) + 1;
  const hex = BigInt.asUintN(8 * length, value).toString(16);
  return Buffer.from(hex.padStart(2 * length, '0'), 'hex');
}
