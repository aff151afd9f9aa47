/** Generates the rows of every Kafka API from its schema. */
import type { Field } from '../../../src/wire/schema.ts';
import { type RawConnection, schemaOf, versionsOf } from '../../../test/support/clients/raw-client.ts';
import { oldVersionsOf } from '../../../test/support/old-versions.ts';
import { type CostContext, type CostRow, type Outcome, type Scale, SERVED } from '../row.ts';
import { type ApiInput, apiInputs, commonValues } from './api-inputs.ts';
import { factsOf, kafkaBroker, lockedBroker } from './broker.ts';
import { connectFor, exchange } from './exchange.ts';
import { canNameExisting, type FieldPath, generateBody, pathsOf, type Shape } from './generated-body.ts';

/** At ten times this count, with two nested elements each, a request is just within the element limit. */
const USUAL_ELEMENTS = 1500;
const STRING_BYTES_MAX = 32_767;
const LONG_ID_LENGTH = STRING_BYTES_MAX - 100;
/** At ten times this count, a request is just within the limit, because a long id makes each element count 128 times. */
const USUAL_WITH_LONG_ID = 35;
const USUAL_STRING_BYTES = Math.floor(STRING_BYTES_MAX / 10);
/** A refusal must say that there is a limit, and give its number. */
const NAMED_LIMIT = /(limit|at most|more than).*\d|\d.* (limit|at most)/i;

let lastId = 0;

export function generatedRows(): CostRow[] {
  const inputs = Object.entries(apiInputs);
  const newest = (api: string): number => versionsOf(api).at(-1)!;
  const permitted = inputs.flatMap(([api, input]) => [
    ...(input.versions ?? [newest(api)]).flatMap((version) => new ApiRows(api, version, input).all()),
    ...oldRows(api, input),
  ]);
  // The oldest listed version names its topics, which makes the broker check each one.
  const denied = inputs.flatMap(([api, { values = {}, versions }]) =>
    [...oldVersionsOf(api).slice(-1), versions?.[0] ?? newest(api)].flatMap((version) =>
      new ApiRows(api, version, { values }).withoutPermission(),
    ),
  );
  return [...permitted, ...denied];
}

/** The old versions of an API share their translator, so only the last of them gets every shape. */
function oldRows(api: string, input: ApiInput): CostRow[] {
  return oldVersionsOf(api).flatMap((version, _index, versions) => {
    const rows = new ApiRows(api, version, input).all();
    if (version === versions.at(-1)) return rows;
    // CreateTopics v0 has no error message that could name its limit, so these rows stay below that limit.
    return rows
      .filter(({ shape }) => shape.endsWith(', unknown'))
      .map((row) => ({ ...row, usual: USUAL_ELEMENTS / 2, quick: [] }));
  });
}

class ApiRows {
  readonly #api: string;
  readonly #version: number;
  readonly #input: ApiInput;
  readonly #paths: readonly FieldPath[];

  constructor(api: string, version: number, input: ApiInput) {
    this.#api = api;
    this.#version = version;
    this.#input = input;
    this.#paths = pathsOf(schemaOf(`${api}Request`).fields, version);
  }

  all(): CostRow[] {
    const arrays = this.#paths.filter(({ field }) => field.type.kind === 'array').map(({ path }) => path);
    return [...arrays.flatMap((path) => this.#arrayRows(path, arrays)), ...this.#stringRows()];
  }

  /** Widens the first array that names topics, groups or transactional ids. */
  withoutPermission(): CostRow[] {
    const names = this.#paths.filter(canNameExisting).map(({ path }) => path);
    const array = this.#paths.find(
      ({ path, field }) => field.type.kind === 'array' && names.some((at) => isAt(at, path)),
    );
    if (array === undefined || !schemaOf(`${this.#api}Request`).listeners?.includes('broker')) return [];
    const shapes = (size: number): Shape[] => [{ lengths: { [array.path]: size }, names: 'unknown' }];
    return [{ ...this.#row(`${array.path}, without permission`, shapes, { quick: ['usual'] }), broker: lockedBroker }];
  }

  #arrayRows(path: string, arrays: readonly string[]): CostRow[] {
    const wide = (names: Shape['names']) => (size: number) => [{ lengths: { [path]: size }, names }];
    const rows = [
      this.#row(`${path}, unknown`, wide('unknown'), { quick: ['usual'] }),
      this.#row(`${path}, repeated`, wide('repeated')),
    ];
    if (this.#paths.some((each) => isAt(each.path, path) && canNameExisting(each))) {
      rows.push(this.#row(`${path}, existing`, wide('existing')));
    }
    const parent = arrays.findLast((outer) => path.startsWith(`${outer}.`));
    if (parent !== undefined) {
      const nested = (size: number): Shape[] => [{ lengths: { [parent]: size / 50, [path]: 50 }, names: 'existing' }];
      rows.push(this.#row(`${path}, nested`, nested));
    }
    // A long id outside the array could be copied into a record or a message for each element.
    const isOuterId = (at: string, { options }: Field): boolean =>
      !`${at}.`.startsWith(`${path}.`) && (options.entityType !== undefined || at === 'groupId');
    const isInnermost = !arrays.some((inner) => inner.startsWith(`${path}.`));
    const ids = this.#paths.filter((each) => each.field.type.kind === 'string' && isOuterId(each.path, each.field));
    const withLongIds = (longIds: readonly FieldPath[]) => (size: number) => {
      const stringLength = (at: string): number => (longIds.some((id) => id.path === at) ? LONG_ID_LENGTH : 0);
      return [{ lengths: { [path]: size }, names: 'existing', stringLength } as const];
    };
    const topicNames = ids.filter(({ field }) => field.options.entityType === 'topicName');
    const others = ids.filter((id) => !topicNames.includes(id));
    if (isInnermost && topicNames.length > 0) {
      rows.push(this.#row(`${path}, with a long topic name`, withLongIds(topicNames), { usual: USUAL_WITH_LONG_ID }));
    }
    if (isInnermost && others.length > 0) {
      const options = { usual: USUAL_WITH_LONG_ID, quick: ['tenfold'], hasLongIds: true } as const;
      rows.push(this.#row(`${path}, with long ids`, withLongIds(others), options));
    }
    return rows;
  }

  #stringRows(): CostRow[] {
    const strings = this.#paths.filter(({ path, field: { type } }) => {
      // A host must remain a loopback address, and patterns have their own rows.
      return (
        (type.kind === 'array' ? type.element : type).kind === 'string' &&
        !/\b(host|transactionalIdPattern)$/.test(path)
      );
    });
    if (strings.length === 0) return [];
    const shapes = (size: number): Shape[] =>
      strings.map(({ path }) => ({ lengths: {}, names: 'existing', stringLength: (at) => (at === path ? size : 0) }));
    return [this.#row('each string long', shapes, { usual: USUAL_STRING_BYTES, quick: ['tenfold'] })];
  }

  #row(
    shape: string,
    shapesOf: (size: number) => readonly Shape[],
    options: { readonly usual?: number; readonly quick?: readonly Scale[]; readonly hasLongIds?: boolean } = {},
  ): CostRow {
    const { usual = USUAL_ELEMENTS, quick = [], hasLongIds = false } = options;
    return {
      entry: this.#api,
      shape: `v${this.#version} ${shape}`,
      broker: kafkaBroker,
      usual,
      quick,
      limit: NAMED_LIMIT,
      run: async (context, size) => {
        let result = SERVED;
        for (const each of shapesOf(size)) {
          const connection = await connectFor(context.broker, this.#api);
          const id = `id-${++lastId}`.padEnd(hasLongIds ? LONG_ID_LENGTH : 0, 'x');
          const outcome = await this.#send(context, connection, each, id).finally(() => connection.close());
          if (outcome.kind === 'failed' || (outcome.kind === 'refused' && !NAMED_LIMIT.test(outcome.message))) {
            return outcome;
          }
          if (outcome.kind === 'refused') result = outcome;
        }
        return result;
      },
    };
  }

  async #send({ broker }: CostContext, connection: RawConnection, shape: Shape, id: string): Promise<Outcome> {
    const [api, version, facts] = [this.#api, this.#version, factsOf(broker)];
    const prepared = await this.#input.prepare?.({ connection, facts, id, longPaths: Object.keys(shape.lengths) });
    const values = { ...commonValues, clusterId: facts.clusterId, ...this.#input.values, ...prepared };
    const body = generateBody({ fields: schemaOf(`${api}Request`).fields, version }, shape, values, facts);
    return exchange(broker, connection, { api, version, body });
  }
}

/** Whether the field is the array itself or one of the fields of its elements. */
function isAt(path: string, array: string): boolean {
  return path === array || path.slice(0, path.lastIndexOf('.')) === array;
}
