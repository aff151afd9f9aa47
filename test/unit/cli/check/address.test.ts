import { expect, test } from 'vitest';
import { parseDependencies, parseDependency } from '../../../../src/cli/check/dependency/address.ts';
import { passwordMask } from '../../../../src/cli/check/dependency/passwords.ts';
import { maskedArguments } from '../../../../src/cli/secret-arguments.ts';
import { bypassed } from '../../../../src/toolkit/check/dependency.ts';
import { fc } from '../../../support/seeded-check.ts';

test.for([
  ['5432', 'localhost 5432', '7'],
  ['db:5433', 'db 5433', '127.0.0.1:7'],
  ['postgres://localhost/shop', 'localhost 5432', 'postgres://localhost:7/shop'],
  ['postgresql+psycopg://u:p@s/s#:1@[::1]:5/a', '::1 5', 'postgresql+psycopg://u:p@s/s#:1@[::1]:7/a'],
  ['postgres://u:p?a=b@db/a', 'db 5432', 'postgres://u:p?a=b@127.0.0.1:7/a'],
  ['jdbc:mysql://db/a?password=p@ss', 'db 3306', 'jdbc:mysql://127.0.0.1:7/a?password=p@ss'],
  ['jdbc:sqlserver://db;user=a@b', 'db 1433', 'jdbc:sqlserver://127.0.0.1:7;user=a@b'],
  ['jdbc:oracle:thin:u/p@//db/a', 'db 1521', 'jdbc:oracle:thin:u/p@//127.0.0.1:7/a'],
  ['jdbc:oracle:thin:@db:1522:XE', 'db 1522', 'jdbc:oracle:thin:@127.0.0.1:7:XE'],
  ['u:p@ss@tcp(db)/a?tls=true', 'db 3306', 'u:p@ss@tcp(127.0.0.1:7)/a?tls=true'],
  ['rediss://:p@db', 'db 6379', 'rediss://:p@127.0.0.1:7'],
  ['https://localhost/@me', 'localhost 443', 'https://localhost:7/@me'],
  ['host=db port=5 password=a@b', 'db 5', 'host=127.0.0.1 port=7 password=a@b'],
  ['Host=db;Port=5;Database=a', 'db 5', 'Host=127.0.0.1;Port=7;Database=a'],
  ['u:a;host=b@tcp(db)/a', 'db 3306', 'u:a;host=b@tcp(127.0.0.1:7)/a'],
  ['u:a=@tcp(db)/a', 'db 3306', 'u:a=@tcp(127.0.0.1:7)/a'],
  ['db:6379,password=a', 'db 6379', '127.0.0.1:7,password=a'],
  ['host=::1 port=5', '::1 5', 'host=::1 port=7'],
  ['http://db/a?host=b&port=1', 'db 80', 'http://127.0.0.1:7/a?host=b&port=1'],
  ['postgres://db/a?port=5', 'db 5', 'postgres://127.0.0.1:7/a?port=7'],
  ['postgres://u:p@/a?host=db&port=5', 'db 5', 'postgres://u:p@127.0.0.1:7/a?host=127.0.0.1&port=7'],
  ['postgres://db/a?hostaddr=10.0.0.1', '10.0.0.1 5432', 'postgres://127.0.0.1:7/a?hostaddr=127.0.0.1'],
  ['postgres://u:p?port=1@db/a?password=b;port=2', 'db 5432', 'postgres://u:p?port=1@127.0.0.1:7/a?password=b;port=2'],
  ['mysql+pymysql://db/a?port=5', 'db 5', 'mysql+pymysql://127.0.0.1:7/a?port=7'],
  ['jdbc:sqlserver://db;portNumber=5;pwd={;port=1}', 'db 5', 'jdbc:sqlserver://127.0.0.1:7;portNumber=7;pwd={;port=1}'],
  ['jdbc:sqlserver://;serverName=db', 'db 1433', 'jdbc:sqlserver://127.0.0.1:7;serverName=127.0.0.1'],
  ['hostaddr=10.0.0.1 port=5', '10.0.0.1 5', 'hostaddr=127.0.0.1 port=7'],
  ["host = 'db' port = '5'", 'db 5', "host = '127.0.0.1' port = '7'"],
  ['Server=localhost,1433', 'localhost 1433', 'Server=localhost,7'],
  ['Data Source=tcp:db,5;User ID=a', 'db 5', 'Data Source=tcp:127.0.0.1,7;User ID=a'],
  ['data source = "TCP:db" ;', 'db 1433', 'data source = "TCP:127.0.0.1,7" ;'],
  ['Addr=(local)\\SHOP, 5', 'localhost 5', 'Addr=127.0.0.1\\SHOP, 7'],
  ['Driver={SQL Server};Server={db}', 'db 1433', 'Driver={SQL Server};Server={127.0.0.1,7}'],
  ['Host=localhost:5432;Username=a', 'localhost 5432', 'Host=localhost:7;Username=a'],
  ['Host=[::1]:5', '::1 5', 'Host=[::1]:7'],
  ['User Id=a;Data Source=db:5/XE', 'db 5', 'User Id=a;Data Source=127.0.0.1:7/XE'],
  ['pgsql:host=db;port=5', 'db 5', 'pgsql:host=127.0.0.1;port=7'],
  ['pgsql:dbname=a host=db port=5', 'db 5', 'pgsql:dbname=a host=127.0.0.1 port=7'],
  ['Pwd=a host=b port=1 c=d;Host=db;Port=5', 'db 5', 'Pwd=a host=b port=1 c=d;Host=127.0.0.1;Port=7'],
  ['password=a;port=1 host=db port=5', 'db 5', 'password=a;port=1 host=127.0.0.1 port=7'],
])('replaces only the host and the port of %s', ([text, target, proxied]) => {
  const { host, port, through } = parseDependency(`DB=${text}`, {});
  expect([`${host} ${port}`, through(7)]).toEqual([target, { DB: proxied }]);
});

test.for([
  'dbi:Pg:dbname=shop;host=<host>;port=<port>',
  'dbi:Pg(RaiseError=>1):host=<host>;port=<port>',
  'dbi:Pg:dbname=shop host=<host> port=<port>',
  'DBI:mysql:shop;host=<host>;port=<port>',
  'dbi:ODBC:Driver={FreeTDS};Server=<host>;Port=<port>',
  'dbi:Oracle:sid=XE;host=<host>;port=<port>',
  'pgsql:dbname=shop;host=<host>;port=<port> sslmode=require',
  'pgsql:dbname=shop;host=<host>;port=<port> user=a',
  'database=a;host=<host>;port=<port>; user=b',
  'host=<host> port=<port>;',
  'PG:"dbname=shop host=<host> port=<port> user=a"',
  'Host=<host>;Server=ol_shop;Port=<port>',
  'Server=ol_shop;Host=<host>;Service=<port>',
  'Host=<host>;Server=db;Port=<port>;Protocol=onsoctcp',
  'Host=<host>;Server=<host>;Port=<port>;Username=a',
  'metadata=res://*/a.csdl;provider connection string="user id=a;server=<host>;port=<port>;database=b"',
  'Provider=MSDASQL;Extended Properties="Driver=a;Server=<host>;Port=<port>;UID=b"',
  'host=amqp://u:p@<host>:<port>;timeout=10',
  'rediss://<host>:<port>?servername=cache.example',
])('finds the server of %s, whatever PGHOST is', (form) => {
  const filled = (host: string, port: string) => form.replaceAll('<host>', host).replace('<port>', port);
  for (const environment of [{}, { PGHOST: 'pg' }, { PGHOST: '/tmp' }]) {
    const { host, port, through } = parseDependency(`DB=${filled('db', '5')}`, environment);
    expect([host, port, through(7)]).toEqual(['db', 5, { DB: filled('127.0.0.1', '7') }]);
  }
});

test.for([
  'Host=a;Server=b.example;Port=1',
  'Host=a ,b;Port=1',
  'Server=db;Password=s3cret port=1',
  "password='s3cret host=a port=1 '",
  'dbi:Pg:dbname=a;host=/tmp;port=1',
  '0',
  '65536',
  'localhost',
  'other://u:s3cret@db/a',
  'mongodb+srv://u:s3cret@db/a',
  'mongodb://u:s3cret@a:1,b:2/a',
  'jdbc:postgresql://a:1,b:2/a?password=x@s3cret',
  'postgres:///shop',
  'u:s3cret@unix(/tmp/a)/a',
  'postgres://u:s3cret@db:1/a?port=2',
  'postgres://u:s3cret@db/a?host=other',
  'postgres://u:s3cret@db/a?host=/tmp',
  'postgres://u:s3cret@db/a?port=1,2',
  'postgres://u:s3cret@db/a?service=shop',
  'jdbc:sqlserver://db;instanceName=a;password=s3cret',
  'sqlserver://u:s3cret@db/instance',
  'Server=tcp:db\\SHOP;Password=s3cret',
  'Server=np:db,1;Password=s3cret',
  'Server=db;Password=s3cret',
  'Password=a@s3cret:5',
  'Host=a:1,b:2;Password=s3cret',
  'Host=db:1;Port=2;Password=s3cret',
  'password=s3cret host=a port=1 b=c;host=db;port=5',
])('refuses %s without quoting it', (text) => {
  expect(() => parseDependency(`DB=${text}`, {})).toThrow(/^--dependency DB needs(?!.*s3cret)/);
});

test.for(['postgres://u:s3%40cret@db', 'jdbc:mysql://db?password=s3@cret&a=b', "host=db port=1 password='s3@cret'"])(
  'masks the password of %s in each spelling',
  (text) => {
    const mask = passwordMask([parseDependency(`DB=${text}`, {})], { PGPASSWORD: 'other', PWD: 'and' });
    expect(mask('s3@cret, s3%40cret and other')).toBe('*, * and *');
    expect(maskedArguments(['check', '--dependency', `DB=${text}`, `--dependency=${text}`]).join()).not.toContain(
      'cret',
    );
  },
);

test("gives a libpq string without a port PostgreSQL's", () => {
  const address = parseDependency('DSN=host=db dbname=shop', {});
  expect([address.port, address.through(7)]).toEqual([5432, { DSN: 'host=127.0.0.1 dbname=shop port=7' }]);
});

test("refuses to replace the broker's address", () => {
  expect(() => parseDependency('KAFKA_BROKERS=1', {})).toThrow('its own broker');
});

test.for([
  ['postgres://db/a', 'db 5433', 'postgres://127.0.0.1:7/a'],
  ['postgresql+psycopg://u@/a', 'pg 5433', 'postgresql+psycopg://u@127.0.0.1:7/a'],
  ['postgres://:5/a', 'pg 5', 'postgres://127.0.0.1:7/a'],
  ['postgres://db:5/a', 'db 5', 'postgres://127.0.0.1:7/a'],
  ['host=db user=a', 'db 5433', 'host=127.0.0.1 user=a port=7'],
  ['dbname=a', 'pg 5433', 'dbname=a host=127.0.0.1 port=7'],
  ['dbname=a;host=db;port=5', 'db 5', 'dbname=a;host=127.0.0.1;port=7'],
  ['jdbc:postgresql://db/a', 'db 5432', 'jdbc:postgresql://127.0.0.1:7/a'],
  ['r2dbc:postgresql://db/a', 'db 5432', 'r2dbc:postgresql://127.0.0.1:7/a'],
  ['redis://db', 'db 6379', 'redis://127.0.0.1:7'],
])('uses PGHOST and PGPORT for %s as its driver does', ([text, target, proxied]) => {
  const { host, port, variables, through } = parseDependency(`DB=${text}`, { PGHOST: 'pg', PGPORT: '5433' });
  expect([`${host} ${port}`, variables, through(7)]).toEqual([target, { DB: text }, { DB: proxied }]);
});

test.for([
  ['mysql://u:s3cret@db/a', 'MYSQL_TCP_PORT', '3307'],
  ['postgres://u:s3cret@db/a?schema=public', 'PGPORT', '5433'],
  ['postgres://u:s3cret@db/a', 'PGPORT', '1,2'],
  ['postgres://u:s3cret@/a', 'PGHOST', '/tmp'],
  ['postgres://u:s3cret@db/a', 'PGSERVICE', 'shop'],
  ['postgres://u:s3cret@db:5/a', 'PGHOSTADDR', '10.0.0.1'],
] as const)('refuses %s if %s leaves the server in doubt', ([text, name, value]) => {
  expect(() => parseDependency(`DB=${text}`, { [name]: value })).toThrow(new RegExp(`^(?!.*s3cret).*${name}`));
});

test('takes PGPORT from another dependency, and refuses a variable that two of them set', () => {
  expect(parseDependencies(['DB=postgres://db/a', 'PGPORT=5'], { PGPORT: '6' })[0]!.port).toBe(5);
  expect(() => parseDependencies(['A,B=db:1', 'B=2'], {})).toThrow('sets B twice');
  expect(() => parseDependencies(['A,A=db:1'], {})).toThrow('sets A twice');
});

test('sets a host variable and a port variable', () => {
  const address = parseDependency('DB_HOST,DB_PORT=postgres:5432', { DB_HOST: 'other' });
  expect(address).toMatchObject({ name: 'DB_HOST,DB_PORT', host: 'postgres', port: 5432, misdirection: null });
  expect(address.variables).toEqual({ DB_HOST: 'postgres', DB_PORT: '5432' });
  expect(address.through(7)).toEqual({ DB_HOST: '127.0.0.1', DB_PORT: '7' });
  expect(parseDependency('H,P=[::1]:5', {}).through(7)).toEqual({ H: '::1', P: '7' });
  for (const argument of ['H,P=5432', 'H,P=db:0', 'H,P=postgres://u:s3cret@db:5', 'DB_PORT,DB_HOST=db:5'])
    expect(() => parseDependency(argument, {})).toThrow(/^(?!.*s3cret).*host variable/);
});

test.for([
  ['DB_PORT=5', { DB_HOST: 'postgres' }, /another machine.* DB_HOST,DB_PORT=postgres:5 /],
  ['DB_PORT=5', { DBHOST: 'postgres' }, / DBHOST,DB_PORT=postgres:5 /],
  ['DB_PORT=5', { DB_HOSTNAME: 'fd00::1' }, / 'DB_HOSTNAME,DB_PORT=\[fd00::1\]:5' /],
  ['Db__Port=5', { Db__Server: 'u:s3cret@db' }, / Db__Server,Db__Port=HOST:5 /],
  ['PGPORT=5', { PGHOST: '/tmp' }, /socket.* PGHOST,PGPORT=localhost:5 /],
  ['PGPORT=5', {}, /socket.* PGHOST,PGPORT=localhost:5 /],
  ['DB_PORT=3306', { DB_HOST: 'localhost' }, /socket.* DB_HOST,DB_PORT=127.0.0.1:3306 /],
  ['STORE=5', { STORE: '5' }, /^null$/],
  ['PGPORT=5', { PGHOST: 'localhost' }, /^null$/],
  ['DB_PORT=5', { REDIS_HOST: 'redis', DB_HOST: '127.0.0.1' }, /^null$/],
] as const)('says why a service with %s and %o would miss the proxy', ([argument, environment, pattern]) => {
  const { host, through, misdirection } = parseDependency(argument, environment);
  // PowerShell splits a word at a comma, so Windows always gets double quotes.
  const asOnUnix = (text: string) => text.replace(/"(.*)"/, (_, word) => (word.includes('[') ? `'${word}'` : word));
  expect(process.platform === 'win32' ? asOnUnix(String(misdirection)) : String(misdirection)).toMatch(pattern);
  expect([host, Object.values(through(7))]).toEqual(['localhost', ['7']]);
});

test('leaves a password that looks like settings as it is, and masks it', async () => {
  const pieces = fc.constantFrom(' host=a', ';host=a', ' port=1', ';Port=1', ' b=', ';b=', ...` ;'"{}\\@&`);
  const passwords = fc.array(pieces, { maxLength: 8 }).map((each) => `s3${each.join('')}cret`);
  await fc.assert(
    fc.property(passwords, fc.boolean(), (password, isFirst) => {
      const forms = [
        ['host=HOST port=PORT', ' ', `password='${password.replace(/['\\]/g, '\\$&')}'`],
        ['host=HOST;port=PORT', ';', `password="${password.replaceAll('"', '""')}"`],
        ['Host=HOST:PORT', '; ', `Password = '${password.replaceAll("'", "''")}'`],
        ['server=HOST,PORT', ';', `pwd={${password.replaceAll('}', '}}')}}`],
      ] as const;
      for (const [server, separator, secret] of forms) {
        const text = (isFirst ? [secret, server] : [server, secret]).join(separator);
        const address = parseDependency(`DB=${text.replace('HOST', 'db').replace('PORT', '5')}`, {});
        expect([address.host, address.port]).toEqual(['db', 5]);
        expect(address.through(7)).toEqual({ DB: text.replace('HOST', '127.0.0.1').replace('PORT', '7') });
        expect(passwordMask([address], {})(`${password} ${secret}`)).not.toMatch(/s3|cret/);
      }
    }),
    { numRuns: 60 },
  );
});

test.for([
  ['x', 'exec_module max_x Linux éx x', 'exec_module max_x Linux éx *'],
  ['postgres', 'postgresql password=postgres', 'postgresql password=*'],
  ['x', 'mysql -px u%3Ax%40db u%253Ax', 'mysql -p* u%3A*%40db u%253A*'],
  ['x', 'a\\nx \\u003dx \\x3dx \u001b[31mx', 'a\\n* \\u003d* \\x3d* \u001b[31m*'],
  ['s3cret', 'users3cretdb', 'user*db'],
  ['a/b! é', 'a%2fb%21+%C3%A9 a%252Fb!%2520é a\\/b! \\u00e9', '* * *'],
] as const)('masks the password %s in %j, and keeps words whole', ([password, text, masked]) => {
  expect(passwordMask([parseDependency('PORT=1', {})], { DB_PASSWORD: password })(text)).toBe(masked);
});

test.for(['DB=Server=db,1;Password=s3 cret', 'H,P=u:s3cret@db:1'])('keeps %s out of the process title', (argument) => {
  expect(maskedArguments(['check', '--dependency', argument, `--dependency=${argument}`]).join()).not.toMatch(
    /s3|cret/,
  );
});

test.for([
  ['DB=mysql2://u:s3cret@localhost:5/shop', /socket file.*127\.0\.0\.1/],
  ['DB=mariadb+mariadbconnector://localhost/shop', /socket file/],
  ['DB=mysql:host=localhost;port=5', /socket file/],
  ['DB=DBI:mysql:shop;host=localhost;port=5', /socket file/],
  ['DB=localhost:3306', /socket file/],
  ['DB_HOST,DB_PORT=localhost:5', /socket file/],
  ['DB=mysql://127.0.0.1:5/shop?unix_socket=/tmp/s3cret', /socket file.*unix_socket/],
  ['DB=mysql2://127.0.0.1:5/shop', /^null$/],
  ['DB=jdbc:mysql://localhost/shop', /^null$/],
  ['DB=postgres://localhost:5/mysql', /^null$/],
  ['PGHOST,PGPORT=localhost:5', /^null$/],
  ['DB_HOST,DB_PORT=localhost:5432', /^null$/],
] as const)('says whether a driver may use a socket file for %s', ([argument, pattern]) => {
  const misdirection = String(parseDependency(argument, {}).misdirection);
  expect(misdirection).toMatch(pattern);
  expect(misdirection).not.toContain('s3cret');
});

test.for([false, true])('names the socket file for a bypass unless the proxy was reached (%s)', (hasConnected) => {
  const dependency = { ...parseDependency('DB=mysql2://localhost/shop', {}), traffic: { hasConnected } };
  expect(bypassed([dependency], 'it delivered records').message.includes('socket file')).toBe(!hasConnected);
});
