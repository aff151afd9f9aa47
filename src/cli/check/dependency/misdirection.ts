/** Explains why a service that gets only the proxy's port would probably connect somewhere else. */
import { quotedWord } from '../../../base/shell-word.ts';
import { isHostName, isLoopback } from './address-server.ts';

const MYSQL_PORT = 3306;
const PORT_VARIABLE = /^(.*)(?:tcpport|(?<!tcp)port)(?:number)?(.*)$/;
const HOST_VARIABLE = /^(.*)(?:host|server)(?:name|addr)?(.*)$/;

export function misdirectionOf(name: string, port: number, environment: NodeJS.ProcessEnv): string | null {
  const advice = (variable: string, host: string): string =>
    `Use --dependency ${quotedWord(`${variable},${name}=${host}:${port}`, { isWindows: process.platform === 'win32' })} instead, which sets both variables.`;
  const stem = stemOf(name, PORT_VARIABLE);
  if (stem === undefined) return null;
  const siblings = Object.entries(environment).filter(
    ([other, value]) => value && stemOf(other, HOST_VARIABLE) === stem,
  );
  for (const [variable, value = ''] of siblings) {
    if (/^[/@]/.test(value))
      return `${variable} names a socket file or its folder, which the proxy cannot serve. ${advice(variable, 'localhost')}`;
    if (value === 'localhost' && (port === MYSQL_PORT || /mysql|mariadb/i.test(name)))
      return `${variable} is localhost, for which MySQL's C library uses a socket file. ${advice(variable, '127.0.0.1')}`;
    if (isLoopback(value)) continue;
    // Anything but a plain host could hold a password.
    const host = isHostName(value) ? value.replace(/^[^[]*:.*/, '[$&]') : 'HOST';
    return `${variable} names another machine, but the proxy listens on this one. ${advice(variable, host)}`;
  }
  if (name !== 'PGPORT' || siblings.length > 0) return null;
  return `PGHOST is not set, so libpq uses a socket file, which the proxy cannot serve. ${advice('PGHOST', 'localhost')}`;
}

/** Returns the rest of the name, which `DB_PORT`, `DBHOST` and `db.hostname` have in common. */
function stemOf(name: string, pattern: RegExp): string | undefined {
  return pattern.exec(name.toLowerCase().replace(/[_.-]/g, ''))?.slice(1).join(' ');
}
