/**
 * Jest and Vitest's vm pools run a test in a realm with its own `Object`, `Array`, `Promise` and `Error`, while the bundle
 * runs in the main realm. Strict assertions compare prototypes, so everything that the library hands to such a caller gets
 * the caller's. Objects are changed in place, because snapshots and records are recognized by their identity.
 */
import { OttlaError } from '../base/ottla-error.ts';
import { KafkaRecord } from '../toolkit/public/records.ts';
import { Testkit } from '../toolkit/public/testkit.ts';

type Realm = typeof globalThis;
type Callable = (...args: unknown[]) => unknown;
type Fields = Record<PropertyKey, unknown>;

export interface Library {
  readonly Broker: { readonly prototype: object; start: Callable };
  readonly Cluster: { readonly prototype: object };
  connect: Callable;
}

const CONTAINERS = ['Object', 'Array', 'Map', 'Set'] as const;
const ERRORS = ['Error', 'TypeError', 'RangeError', 'SyntaxError'] as const;
/** The options whose methods are callbacks. */
const CALLBACK_HOLDERS = ['logger', 'policies'];

/** Each sandbox evaluates the bundle again, so the classes that this changes serve only one realm. */
export function serveRealm(library: Library, realm: Realm): void {
  const caller = new CallerRealm(realm);
  Object.setPrototypeOf(OttlaError.prototype, realm.Error.prototype);
  for (const { prototype } of [library.Broker, library.Cluster]) caller.adoptClass(prototype);
  library.Broker.start = caller.method(library.Broker.start);
  library.connect = caller.method(library.connect);
}

class CallerRealm {
  readonly #realm: Realm;
  /** The caller's prototypes, by those of the main realm. */
  readonly #prototypes: ReadonlyMap<unknown, object>;
  /** The prototypes of the objects that are searched for further objects. */
  readonly #adopted: Set<unknown>;

  constructor(realm: Realm) {
    this.#realm = realm;
    this.#prototypes = new Map(CONTAINERS.map((name) => [globalThis[name].prototype, realm[name].prototype]));
    this.#adopted = new Set([null, ...this.#prototypes.values()]);
  }

  adoptClass(prototype: object): void {
    if (this.#adopted.has(prototype)) return;
    this.#adopted.add(prototype);
    this.#adoptMembers(prototype);
    this.adoptClass(Object.getPrototypeOf(prototype));
  }

  /** Wraps a function of the library, so that its result, its errors and its callbacks' arguments are adopted. */
  method(method: Callable): Callable {
    const fail = (error: unknown): never => {
      throw this.#adopt(error);
    };
    return new Proxy(method, {
      apply: (_, self, args: unknown[]) => {
        try {
          const inputs = args.map((each) => this.#withCallbacks(each));
          const result = method.apply(self, inputs);
          if (!(result instanceof Promise)) return this.#adopt(result);
          return this.#realm.Promise.resolve(result.then((value) => this.#adopt(value), fail));
        } catch (error) {
          return fail(error);
        }
      },
    });
  }

  /** Does not recurse, because the JSON of a record can be nested deeper than the call stack. */
  #adopt(value: unknown): unknown {
    if (!isObject(value)) return value;
    const root = { value };
    const found = new Set<Fields>([root]);
    for (const object of found) {
      if (object instanceof Testkit || object instanceof KafkaRecord) this.adoptClass(Object.getPrototypeOf(object));
      else if (this.#prototypes.has(Object.getPrototypeOf(object))) this.#adoptMembers(object);
      if (!this.#adopted.has(Object.getPrototypeOf(object)) && !(object instanceof OttlaError)) continue;
      if (['Map', 'Set'].includes(tagOf(object))) found.add({ items: [...(object as unknown as Iterable<unknown>)] });
      for (const key of Object.getOwnPropertyNames(object)) {
        const item = (object as Fields)[key];
        if (item instanceof Error) Reflect.set(object, key, this.#errorFor(item));
        else if (isObject(item)) found.add(item);
      }
    }
    return root.value;
  }

  /** Wraps the methods and getters of a class or a handle, and replaces a built-in prototype. */
  #adoptMembers(object: object): void {
    for (const key of Array.isArray(object) ? [] : Reflect.ownKeys(object)) {
      const { value, get } = Object.getOwnPropertyDescriptor(object, key)!;
      if (get !== undefined) Reflect.defineProperty(object, key, { get: this.method(get) });
      else if (typeof value === 'function' && key !== 'constructor') Reflect.set(object, key, this.method(value));
    }
    const prototype = this.#prototypes.get(Object.getPrototypeOf(object));
    if (prototype !== undefined) Reflect.setPrototypeOf(object, prototype);
  }

  /** An error is copied, because the broker may still examine the original with `instanceof`. */
  #errorFor(error: Error): Error {
    // These come from the caller's own assertions and signals, and Node's modules are in the main realm anyway.
    if (error.name === 'AssertionError' || error instanceof DOMException) return error;
    const copy = new this.#realm[ERRORS.find((name) => name === error.name) ?? 'Error'](error.message);
    for (const key of ['name', 'stack', 'cause'] as const) {
      if (key in error) Object.defineProperty(copy, key, { value: this.#adopt(error[key]), writable: true });
    }
    return Object.assign(copy, this.#adopt({ ...error }));
  }

  /** Returns a copy of options that contain callbacks, and any other argument unchanged. */
  #withCallbacks(options: unknown): unknown {
    if (!isObject(options) || tagOf(options) !== 'Object') return options;
    const wrapped = Object.entries(options).flatMap(([name, value]) => {
      if (typeof value === 'function') return [[name, this.#callback(options, name)]];
      if (!CALLBACK_HOLDERS.includes(name) || !isObject(value) || Array.isArray(value)) return [];
      // The target is a copy, because a proxy cannot replace the methods of a frozen object.
      return [[name, new Proxy(copyOf(value), { get: (_, key) => this.#callback(value, key) })]];
    });
    return wrapped.length === 0 ? options : copyOf(options, Object.fromEntries(wrapped));
  }

  #callback(owner: Fields, key: PropertyKey): unknown {
    const callback = owner[key];
    if (typeof callback !== 'function') return callback;
    return (...args: unknown[]) => {
      const result: unknown = callback.apply(owner, this.#adopt(args));
      // The broker must recognize a promise, to refuse an asynchronous policy or authorizer.
      return tagOf(result) === 'Promise' ? Promise.resolve(result) : result;
    };
  }
}

function isObject(value: unknown): value is Fields {
  return typeof value === 'object' && value !== null;
}

function tagOf(value: unknown): string {
  return Object.prototype.toString.call(value).slice('[object '.length, -1);
}

function copyOf(object: Fields, changes: Fields = {}): Fields {
  return Object.setPrototypeOf({ ...object, ...changes }, Object.getPrototypeOf(object));
}
