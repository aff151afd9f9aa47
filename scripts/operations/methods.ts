// Writes a method for each definition that has a signature.
import { type Definition, declarations, definitions } from './declarations.ts';

function methodOf({ name, doc, input, output, details: { signature, summary, example } }: Definition): string {
  const [method, ...parameters] = signature!.match(/\w+\??/g)!;
  const parts = input.type === 'TSIntersectionType' ? input.types : [input];
  const members = parts.flatMap((part) => part.members ?? []);
  const fields = new Map(members.map(({ key, typeAnnotation }) => [key.name, typeAnnotation.typeAnnotation.text]));
  const positional = parameters.filter((parameter) => fields.has(parameter));
  const [options, ...unknown] = parameters.filter((parameter) => !fields.has(parameter));

  const others = members.filter(({ key }) => !positional.includes(key.name)).map(({ text }) => text);
  const optionTypes = parts.filter((part) => !part.members && part.text !== 'NoInput').map(({ text }) => text);
  if (others.length > 0) optionTypes.push(`{ ${others.join(' ')} }`);
  if (unknown.length > 0 || (options === undefined) !== (optionTypes.length === 0)) {
    throw new Error(`The signature ${signature} of ${name} does not match its input, ${input.text}.`);
  }

  const checked = options && `optional(${options.replace('?', '')}, ${example ? JSON.stringify(example) : ''})`;
  let argument = `{ ${options ? `...${checked},` : ''} ${positional} }`;
  if (options && positional.length === 0) argument = options.endsWith('?') || example ? checked! : options;
  const typed = parameters.map((parameter) => `${parameter}: ${fields.get(parameter) ?? optionTypes.join(' & ')}`);
  const [result, keyword] = output.text === 'null' ? ['void', 'await'] : [output.text, 'return'];
  return `/*${doc ?? `* ${summary}. `}*/
    async ${method}(${typed}): Promise<${result}> { ${keyword} this.#call('${name}', ${argument}); }`;
}

export function methodsSource(): string {
  const plain = definitions.filter(({ details }) => details['signature']);
  const words = new Set(
    plain.flatMap(({ input, output }) => `${input.text} ${output.text}`.match(/\b[A-Z]\w+/g) ?? []),
  );
  const types = ['Backend', ...words].filter((word) => word !== 'NoInput' && declarations.has(word));
  return `${types.map((type) => `import type { ${type} } from './${declarations.get(type)!.file}';`).join('\n')}
    import { optional } from './optional.ts';

    /** The methods of \`Testkit\` that only pass their arguments to an operation. */
    export abstract class PlainMethods {
      readonly #call: Backend;

      protected constructor(backend: Backend) { this.#call = backend; }

      ${plain.map(methodOf).join('\n\n')}
    }`;
}
