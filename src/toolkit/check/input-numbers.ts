/** The unique numbers that replace `{id}`, and how to find them in bytes of an unknown format. */
import type { Random } from '../../base/random.ts';
import type { RecordData } from '../public/records.ts';

/** Every number has ten digits and fits an int32. */
const FIRST_MIN = 1_000_000_000;
/** The longest spelling is UTF-16 text. */
export const SPELLING_BYTES_MAX = 20;
const VARINT_BYTES = 5;

export class InputNumbers {
  /** Later inputs have larger numbers. */
  last: number;
  readonly #random: Pick<Random, 'nextInt'>;
  readonly #first: number;
  readonly #taken = new Set<number>();
  readonly #upcoming: number[] = [];

  /** The first is random, so that the inputs do not collide with the rows of an earlier check. */
  constructor(random: Pick<Random, 'nextInt'>) {
    this.#random = random;
    this.#first = this.last = FIRST_MIN + random.nextInt(FIRST_MIN);
  }

  /** Returns the number that `last` will be after this many more inputs. */
  peek(count: number): number {
    while (this.#upcoming.length < count) {
      // With regular steps, a filter on the ID could exclude a whole partition.
      const next = (this.#upcoming.at(-1) ?? this.last) + 1 + this.#random.nextInt(2);
      // PostgreSQL's binary numeric would omit a last group of four zeros.
      this.#upcoming.push(next % 10_000 === 0 ? next + 1 : next);
    }
    return this.#upcoming[count - 1] ?? this.last;
  }

  take(): number {
    this.last = this.peek(1);
    this.#taken.add(this.#upcoming.shift()!);
    return this.last;
  }

  inText(text: string): number[] {
    return Array.from(text.matchAll(/[12](?=(\d{9}))/g), ([first, rest]) => Number(first + rest!)).filter((each) =>
      this.#taken.has(each),
    );
  }

  inBytes(bytes: Buffer): number[] {
    // Without its zeros, UTF-16 is ASCII.
    const found = new Set(this.inText(bytes.toString('latin1').replaceAll('\0', '')));
    const add = (value: number): void => {
      if (value > this.#first && value <= this.last && this.#taken.has(value)) found.add(value);
    };
    for (let at = 0; at + 4 <= bytes.length; at++) {
      // An int64 contains the int32.
      add(bytes.readInt32BE(at));
      add(bytes.readInt32LE(at));
      if (at + VARINT_BYTES > bytes.length) break;
      let [varint, packed] = [0, 0];
      for (let index = 0; index < VARINT_BYTES; index++) {
        varint = varint * 128 + (bytes[at + VARINT_BYTES - 1 - index]! - (index === 0 ? 0 : 128));
        packed = packed * 100 + (bytes[at + index]! >> 4) * 10 + (bytes[at + index]! & 15);
      }
      // These are the integers of Protobuf and of Avro, and the end of a binary UUID.
      add(varint);
      add(varint / 2);
      if (this.#taken.has(packed)) add(Number(bytes.toString('hex', at, at + VARINT_BYTES)));
      // PostgreSQL's binary numeric has the base 10,000.
      if (at + 6 <= bytes.length)
        add(bytes.readUInt16BE(at) * 1e8 + bytes.readUInt16BE(at + 2) * 1e4 + bytes.readUInt16BE(at + 4));
      if (at + 8 > bytes.length) continue;
      add(bytes.readDoubleBE(at));
      add(bytes.readDoubleLE(at));
    }
    return [...found];
  }

  /** Text comes first, because other bytes can spell a number by chance. */
  inRecord({ key, value, rawHeaders }: RecordData): number[] {
    const parts = [key, value, ...rawHeaders.map(([, bytes]) => bytes)].filter((bytes) => bytes !== null);
    const asText = parts.flatMap((bytes) => this.inText(bytes.toString('latin1')));
    return [...new Set(asText.length > 0 ? asText : parts.flatMap((bytes) => this.inBytes(bytes)))];
  }
}
