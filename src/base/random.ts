/** The only source of randomness in domain code. Simulations use a seeded implementation. */
export interface Random {
  /** Returns an integer in [0, bound). */
  nextInt(bound: number): number;
  /** `count` random bytes. */
  bytes(count: number): Buffer;
}
