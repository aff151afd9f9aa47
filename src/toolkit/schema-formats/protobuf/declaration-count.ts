import { SchemaError } from '../parsed-schema.ts';

/** Parsing blocks the event loop, and its time follows the declarations. Google's descriptor.proto has about 400. */
const DECLARATIONS_MAX = 10_000;

/** Counts the imports, types, fields, oneofs, enum values, ranges, services, methods and option values of a file. */
export class DeclarationCount {
  #count = 0;

  add(count = 1): void {
    this.#count += count;
    if (this.#count <= DECLARATIONS_MAX) return;
    throw new SchemaError(
      `The Protobuf schema has more than ${DECLARATIONS_MAX} declarations, such as messages, fields, enum values and ` +
        'options. Split it with references.',
    );
  }
}
