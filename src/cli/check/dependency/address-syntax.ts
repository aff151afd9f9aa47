/**
 * Finds where an address names its host and its port, so that the rest can stay as it was typed. A URL parser would
 * refuse or re-encode much of what drivers accept.
 */

/** A part of the address. If the address omits it, the value is empty, and `prefix` precedes what is inserted. */
export interface Place {
  readonly role: 'host' | 'hostaddr' | 'port';
  readonly start: number;
  readonly value: string;
  readonly prefix?: string;
}

export interface Setting {
  /** The key is in lower case, without spaces. */
  readonly key: string;
  /** The position and the text of the value exclude its quotes. */
  readonly start: number;
  readonly value: string;
  readonly isQuoted: boolean;
}

/** One way in which a driver could parse an address. */
export interface Reading {
  /** A URL's scheme, or the scheme that a connection string implies. It is empty if the driver is unknown. */
  readonly scheme: string;
  readonly places: readonly Place[];
  readonly settings: readonly Setting[];
  readonly password?: string;
  /** SQL Server looks up the port of a named instance, which therefore has no default. */
  readonly namesInstance?: boolean;
}

export const SECRET_KEY = /(password|passwd|pwd|secret|token|key)$/;

const SCHEME = /^(?:jdbc:oracle:\w+:|[a-z][\w+.:-]*:\/\/)/i;
/** It captures a prefix such as PDO's `pgsql:` or Perl's `dbi:Pg(RaiseError=>1):`. */
const FIRST_KEY = /^((?:\w+(?:\([^)]*\))?:)+(?=[\w ]+=))?[^=:@/?,]+=/;
const AUTHORITY = /^(\[[\da-f:.]+\]|[\w.-]*)(?::(\d+))?(?=$|[/?#;)]|,\w+=|(?<=:\d+):[a-z]\w*$)/i;
/** As in `tcp:host\instance,1433`, `host:5432` and Oracle's `//host:1521/service`. */
const SERVER =
  /^(tcp:\s*|\/\/)?(\[[\da-f:.]+\]|(?:[\da-f]*:){2,}[\da-f.]+|\(local\)|[\w.-]+)(\\[\w$]+)?(?:(\s*[,:]\s*)(\d+)(?:\/[\w.]+)?)?$/i;

// Each of these matches one setting, and captures its key and then its value, with or without quotes.
const LIBPQ_SETTING = /\s*([\w.-]+)\s*=\s*(?:'((?:\\.|[^'\\])*)'|((?:\\.|[^\s\\])*\\?))\s*/dgsy;
const ADO_SETTING =
  /[\s;]*([^=;]+)(?:=\s*(?:'((?:''|[^'])*)'|"((?:""|[^"])*)"|\{((?:\}\}|[^}])*)\}|([^;]*?)))?\s*(?:;|$)/dgy;
const LOOSE_SETTING = /(?<=^|[\s;:"'])(\w+)=([^\s;"']*(?:\s+,)?)/dg;
const QUERY_SETTING = /[?&]+([^=&]+)(?:=([^&]*))?/dgy;

/** Only the driver knows whether spaces or semicolons separate a string's settings, so there can be two readings. */
export function readingsOf(text: string): Reading[] {
  const [start, prefix] = FIRST_KEY.exec(text) ?? [];
  if (start === undefined) return asUrl(text);
  const strings = [asAdoString(text, prefix?.length), asLibpqString(text, prefix?.length)].filter(
    (each) => each !== null,
  );
  const quoted = strings.flatMap(({ settings }) => settings).filter(({ isQuoted }) => isQuoted);
  const isQuotedText = ({ start }: Setting): boolean =>
    quoted.some((each) => start > each.start && start < each.start + each.value.length);
  const readings = strings.filter(
    ({ places, settings }) => places.length > 0 && !settings.some((each) => isHost(each) && isQuotedText(each)),
  );
  // What looks like a prefix can also be a user name, before a password that contains `=`.
  return readings.length === 0 && prefix !== undefined ? asUrl(text) : readings;
}

/**
 * These apply if no other reading finds a server. Perl's DBI and PDO mix spaces with semicolons, and Entity Framework,
 * OLE DB and EasyNetQ put one address inside another.
 */
export function looseReadingsOf(text: string): Reading[] {
  if (SCHEME.test(text)) return [];
  const offset = FIRST_KEY.exec(text)?.[1]?.length;
  const strict = [ADO_SETTING, LIBPQ_SETTING].flatMap((pattern) => settingsOf(text, pattern, offset));
  // Only a semicolon ends a password in ADO.NET, whose keys are capitalized.
  const isOpaque = ({ key, value, isQuoted }: Setting): boolean =>
    isQuoted
      ? !/(connectionstring|extendedproperties)$/.test(key)
      : SECRET_KEY.test(key) && !(/^\s*[A-Z]/.test(text) ? /;/ : /[\s;]/).test(value);
  const isVisible = ({ start }: Place | Setting): boolean =>
    !strict.some((each) => isOpaque(each) && start > each.start && start <= each.start + each.value.length);

  const loose = settingsOf(text, LOOSE_SETTING).filter(isVisible);
  const settings = [...strict, ...loose];
  const places = placesOf(loose);
  const nestedUrls = /^[^;\s]*[:/][^;\s]*@/.test(text) ? asUrl(text).filter((url) => url.places.every(isVisible)) : [];
  if (!loose.some(isHost) || places.some(({ value }) => value === '' || value.includes('@'))) return nestedUrls;

  const isPostgres = /^(dbi:Pg\b|pgsql:)|(^|\s)dbname=/i.test(text) && !/^(dbi:)?(mysql|mariadb)/i.test(text);
  if (isPostgres && !places.some(({ role }) => role === 'port'))
    places.push({ role: 'port', start: text.length, value: '', prefix: ' port=' });
  return [{ scheme: isPostgres ? 'postgres://' : '', places, settings }];
}

function settingsOf(text: string, pattern: RegExp, offset = 0): Setting[] {
  return [...text.slice(offset).matchAll(pattern)].flatMap((match) => {
    const group = match.findLastIndex((each) => each !== undefined);
    if (group === 1) return [];
    const key = match[1]!.toLowerCase().replace(/\s/g, '');
    const start = offset + match.indices![group]![0];
    return { key, start, value: match[group]!, isQuoted: group < match.length - 1 };
  });
}

function isHost({ key }: Setting): boolean {
  return /^(host|server|hostname|servername|datasource|addr|(network)?address)$/.test(key);
}

/** In Informix and SQL Anywhere, `Server` names an instance on the `Host`. In other drivers, the two are synonyms. */
function hasInstanceAsServer(settings: readonly Setting[]): boolean {
  const [host, server] = ['host', 'server'].map((name) => settings.find(({ key }) => key === name)?.value);
  if (!host || server === undefined || /[.:,]|^localhost$/i.test(server)) return false;
  const namesDriver = settings.some(({ value }) => /informix|ifx|soctcp|anywhere/i.test(value));
  return namesDriver || server.toLowerCase() !== host.toLowerCase();
}

/** A value that is not one TCP host becomes a place as a whole, and is refused later. */
function placesOf(settings: readonly Setting[]): Place[] {
  // Next to `Host` or `Server`, the other keys can have another meaning, such as the name of a database.
  const hasInstance = hasInstanceAsServer(settings);
  const usual = settings.filter(({ key }) => key === 'host' || (key === 'server' && !hasInstance));
  const hosts = usual.length > 0 ? usual : settings.filter(isHost);
  return settings.flatMap((setting): Place[] => {
    const { key, start, value } = setting;
    const isInformixPort = hasInstance && key === 'service' && /^\d+$/.test(value);
    if (key === 'port' || key === 'portnumber' || isInformixPort) return [{ role: 'port', start, value }];
    if (key === 'hostaddr' && value !== '') return [{ role: 'hostaddr', start, value }];
    if (!hosts.includes(setting)) return [];
    const [, protocol = '', host = value, instance = '', separator = '', port] = SERVER.exec(value) ?? [];
    const place: Place = { role: 'host', start: start + protocol.length, value: host };
    const portStart = place.start + host.length + instance.length + separator.length;
    return port === undefined ? [place] : [place, { role: 'port', start: portStart, value: port }];
  });
}

/** This is the form of ADO.NET, ODBC and, after a prefix such as `pgsql:`, PDO. */
function asAdoString(text: string, offset = 0): Reading {
  const settings = settingsOf(text, ADO_SETTING, offset);
  const places = placesOf(settings);
  const server = settings.find(isHost);
  if (server === undefined) return { scheme: '', places: [], settings };
  const isSqlServer =
    /^tcp:/i.test(server.value) || settings.some(({ key, value }) => key === 'driver' && /SQL Server/i.test(value));
  if (!places.some(({ role }) => role === 'port'))
    places.push({ role: 'port', start: server.start + server.value.length, value: '', prefix: ',' });
  return { scheme: isSqlServer ? 'sqlserver://' : '', places, settings, namesInstance: server.value.includes('\\') };
}

function asLibpqString(text: string, offset = 0): Reading | null {
  if (text.slice(offset).replace(LIBPQ_SETTING, '') !== '') return null;
  const settings = settingsOf(text, LIBPQ_SETTING, offset);
  const places = placesOf(settings);
  if (!settings.some(({ key, value }) => /^(dbname|user|sslmode|hostaddr)$/.test(key) && !value.includes(';')))
    return { scheme: '', places, settings };
  // PGHOST must not replace a host that follows a semicolon.
  const hidesHost = settings.some(
    ({ key, value, isQuoted }) => !isQuoted && !SECRET_KEY.test(key) && /;(host|server)=/i.test(value),
  );
  if (hidesHost && !settings.some(isHost)) return null;
  const omitted = (['host', 'port'] as const)
    .filter((role) => !places.some((each) => each.role.startsWith(role)))
    .map((role) => ({ role, start: text.length, value: '', prefix: ` ${role}=` }));
  return { scheme: 'postgres://', places: [...places, ...omitted], settings };
}

/** The scheme is optional, as in `localhost:5432` and in Go's `user:password@tcp(localhost:3306)/shop`. */
function asUrl(text: string): Reading[] {
  const scheme = SCHEME.exec(text)?.[0].toLowerCase() ?? '';
  if (/\+srv|unix|sqlite|file/.test(scheme)) return [];

  const rest = text.slice(scheme.length);
  // An @ may also be in the password, in a parameter or in the path of a web address.
  const beforeParameters = rest.split(scheme.startsWith('http') ? /[/?#]/ : /[?;,][\w. -]+=/)[0]!;
  for (const at of [beforeParameters.lastIndexOf('@'), rest.lastIndexOf('@')]) {
    const opening = /^(tcp\(|\/\/)?/.exec(rest.slice(at + 1))![0];
    const start = scheme.length + at + 1 + opening.length;
    const [whole = '', host, port = ''] = AUTHORITY.exec(text.slice(start)) ?? [];
    if (host === undefined) {
      // With a list of hosts, a later @ belongs to a parameter.
      if (/^[\w.-]+(:\d+)?,/.test(text.slice(start))) return [];
      continue;
    }

    const end = start + whole.length;
    const settings =
      text[end] === ';'
        ? settingsOf(text, ADO_SETTING, end)
        : settingsOf(text, QUERY_SETTING, end + text.slice(end).search(/\?|$/));

    // In other URLs, such as a web address, a parameter named `host` or `port` is the application's data.
    const hasDriverParameters = /postgres|pgsql|mysql|mariadb|sqlserver|mssql|redis|valkey/.test(scheme);
    // Beside the URL's own host, only SQL Server reads `serverName` as a host. Other drivers use it for TLS.
    const hasHostSynonyms = host === '' || /sqlserver|mssql/.test(scheme);
    const parameters = settings.filter((each) => hasHostSynonyms || each.key !== 'servername');
    const places: Place[] = [
      { role: 'host', start, value: host },
      { role: 'port', start: end - port.length, value: port, prefix: port === '' ? ':' : '' },
      ...(hasDriverParameters ? placesOf(parameters) : []),
    ];

    const hasInstancePath = scheme === 'sqlserver://' && /^\/\w/.test(text.slice(end));
    return [
      {
        scheme: opening === 'tcp(' ? 'go:mysql' : scheme,
        places,
        settings,
        password: /[:/](.*)@$/s.exec(rest.slice(0, at + 1))?.[1] ?? '',
        namesInstance:
          hasInstancePath || settings.some(({ key, value }) => /^instance(name)?$/.test(key) && value !== ''),
      },
    ];
  }
  return [];
}
