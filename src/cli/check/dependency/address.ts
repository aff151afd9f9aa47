/** Turns the value of `--dependency` into a server and variables. No error quotes the address, which may hold a password. */
import { invalid } from '../../../toolkit/public/errors.ts';
import { isHostName, isPort, NO_SERVER, type Server, serverOf } from './address-server.ts';
import { looseReadingsOf, type Reading, readingsOf } from './address-syntax.ts';
import { misdirectionOf, socketMisdirectionOf } from './misdirection.ts';
import { passwordsIn } from './passwords.ts';

export interface DependencyAddress {
  /** Results use this name. It is the variable, or two of them, as in `DB_HOST,DB_PORT`. */
  readonly name: string;
  /** The host and the port are those of the real server. */
  readonly host: string;
  readonly port: number;
  readonly passwords: readonly string[];
  /** These hold the real address, for the user's shell commands. */
  readonly variables: Readonly<Record<string, string>>;
  /** Returns the service's variables, which lead to this port of the loopback interface. */
  through(port: number): Readonly<Record<string, string>>;
  /** These sentences say why a service would probably miss the proxy, and which flag to use instead. */
  readonly misdirection: string | null;
}

export function parseDependencies(args: readonly string[], environment: NodeJS.ProcessEnv): DependencyAddress[] {
  // One argument can set the PGHOST and PGPORT that complete the address of another.
  const defaults = args.filter((each) => /^(PGHOST,)?PGPORT=/.test(each)).map((each) => parseDependency(each, {}));
  const completed = Object.assign({ ...environment }, ...defaults.map(({ variables }) => variables));
  const addresses = args.map((each) => parseDependency(each, completed));
  const names = addresses.flatMap(({ name }) => name.split(','));
  const twice = names.find((name, index) => names.indexOf(name) < index);
  if (twice !== undefined) throw invalid(`--dependency sets ${twice} twice. Give each variable once.`);
  return addresses;
}

export function parseDependency(argument: string, environment: NodeJS.ProcessEnv): DependencyAddress {
  const [, name, text = ''] = /^([\w.-]+(?:,[\w.-]+)?)=(.+)$/s.exec(argument) ?? [];
  if (name === undefined)
    throw invalid('--dependency takes NAME=ADDRESS, such as DATABASE_URL=postgres://localhost:5432/shop.');
  if (/(^|,)KAFKA_(BOOTSTRAP_SERVERS|BROKERS)(,|$)/.test(name))
    throw invalid(`Leave out --dependency ${name}, because the check starts its own broker.`);
  if (name.includes(',')) return inTwoVariables(name, text);
  const common = { name, variables: { [name]: text } };
  const [, colon, digits = ''] = /^(:?)(\d+)$/.exec(text) ?? [];
  if (isPort(digits)) {
    const port = Number(digits);
    const misdirection = misdirectionOf(name, port, environment);
    const through = (own: number) => ({ [name]: `${colon}${own}` });
    return { ...common, host: 'localhost', port, passwords: [], through, misdirection };
  }
  const { reading, ...server } = chosenReading(name, text, environment);
  const through = (port: number) => ({ [name]: rewritten(text, reading, { host: server.host, port }) });
  const misdirection = socketMisdirectionOf(name, server, reading);
  return { ...common, ...server, passwords: passwordsIn(text, reading), through, misdirection };
}

function inTwoVariables(name: string, text: string): DependencyAddress {
  const [hostName = '', portName = ''] = name.split(',');
  const [, typedHost = '', port = ''] = /^(.+):(\d+)$/.exec(text) ?? [];
  const isSwapped = /port$/i.test(hostName) && !/port$/i.test(portName);
  if (isSwapped || !isHostName(typedHost) || !isPort(port)) {
    throw invalid(
      `--dependency ${name} needs the host variable, the port variable, a host and a port, as in DB_HOST,DB_PORT=postgres:5432.`,
    );
  }
  const host = typedHost.replace(/^\[|\]$/g, '');
  return {
    name,
    host,
    port: Number(port),
    passwords: [],
    variables: { [hostName]: host, [portName]: port },
    through: (own) => ({ [hostName]: loopbackFor(host), [portName]: String(own) }),
    misdirection: socketMisdirectionOf(name, { host, port: Number(port) }, { scheme: '', settings: [] }),
  };
}

function chosenReading(name: string, text: string, environment: NodeJS.ProcessEnv): Server & { reading: Reading } {
  const resolve = (reading: Reading) => ({ reading, ...serverOf(reading, environment) });
  const strict = readingsOf(text).map(resolve);
  const findsNoServer = strict.every((each) => 'refusal' in each && each.refusal === NO_SERVER.refusal);
  const results = findsNoServer ? looseReadingsOf(text).map(resolve) : strict;
  const [first, second] = results.flatMap((each) => ('refusal' in each ? [] : [each]));
  if (first === undefined) {
    const refusals = results.flatMap((each) => ('refusal' in each ? [each.refusal] : []));
    throw invalid(`--dependency ${name} ${refusals.find((each) => each !== NO_SERVER.refusal) ?? NO_SERVER.refusal}`);
  }
  // The first reading is that of ADO.NET, and libpq's keys are in lower case.
  const mayBeLibpq = second !== undefined && !/^\s*[A-Z]/.test(text);
  if (mayBeLibpq && rewritten(text, first.reading, first) !== rewritten(text, second.reading, second))
    throw invalid(`--dependency ${name} needs quotes around each value that contains a space or a semicolon.`);
  return first;
}

/** Every place changes, so a driver reaches the proxy whichever of them it reads. */
function rewritten(text: string, { places }: Reading, { host, port }: Server): string {
  // An inserted IPv6 address would need brackets in some forms and not in others.
  const insertedHost = host.includes(':') ? '' : host;
  return places
    .toSorted((a, b) => a.start - b.start)
    .reduceRight((rest, { role, start, value, prefix = '' }) => {
      const own = role === 'port' ? port : loopbackFor(value || insertedHost);
      return `${rest.slice(0, start)}${prefix}${own}${rest.slice(start + value.length)}`;
    }, text);
}

/** A name of the loopback interface stays, because a TLS certificate may be for that name. */
function loopbackFor(host: string): string {
  return /^(localhost|\[?::1\]?)$/i.test(host) ? host : '127.0.0.1';
}
