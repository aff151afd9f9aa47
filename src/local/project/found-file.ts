/**
 * The rules for a project file that was found and not named. It may have come with a clone, and nobody need have read
 * it. Such a file cannot send outside values away, and whatever else it does beyond its folder gets a notice.
 */
import { dirname } from 'node:path';
import { isLoopback } from '../../config/listeners.ts';
import { pathOutside } from '../../io/path-outside.ts';
import {
  addressesIn,
  BOUND_SETTING,
  type FileSetting,
  findLeak,
  hasReference,
  hostOf,
  type OtherSources,
  PATH_SETTING,
  URL_SETTING,
} from './outside-values.ts';
import type { Project, ProjectInputs } from './project.ts';

/** The part of the file that applies to this start, after the flags have taken precedence. */
export interface Applied extends ProjectInputs {
  readonly config: ReadonlyMap<string, string>;
  readonly host: string | null;
  readonly port: number | null;
  readonly dataDir: string | null;
}

/** These variables make common programs load other code, or change which servers they use and trust. */
const POWERFUL_VARIABLES = [
  /^(HOME|USERPROFILE|SHELL|COMSPEC|ENV|BASH_ENV|ZDOTDIR|PS4|PATHEXT|EDITOR|PAGER|CC|CXX)$/i,
  /^(|NODE_|CLASS|GCONV_|GO)PATH$|^(JAVA|MAVEN|GRADLE_USER)_HOME$|^GO(ROOT|ENV|TOOLCHAIN)$/i,
  /^(LD|DYLD|GIT|SSH|XDG|NPM_CONFIG|YARN|COREPACK|PIP|UV|GEM|BUNDLE|CARGO|CORECLR|OPENSSL|BASH_FUNC|DOCKER|SSL_CERT)_/i,
  /^(PYTHON(PATH|HOME|STARTUP|USERBASE|WARNINGS)|PYTEST_PLUGINS|PERL5?LIB|RUBYLIB|PHPRC|PHP_INI|RUSTC|MAVEN_ARGS)/i,
  /^(NODE_(EXTRA_CA|TLS)|DOTNET_(STARTUP|ROOT)|SSLKEYLOGFILE|KUBECONFIG|KRB5_CONFIG|AWS_(CONFIG|ENDPOINT))/i,
  /(_OPTIONS|OPTS?|PROXY|CA_BUNDLE|^(GO|RUST|MAKE|ERL_A?)FLAGS)$/i,
];
/** A long value must not push the other notices off the screen. */
const SHOWN_LENGTH_MAX = 300;

/** Returns the notices, which the caller prints at every log level. Throws a StartError that names `--project`. */
export function checkFoundFile(project: Project, applied: Applied, others: OtherSources): string[] {
  const folder = dirname(project.path);
  const settings = settingsIn(project, applied);
  const leak = findLeak(settings, folder, others);
  if (leak !== null) {
    const advice = `If you trust it, pass --project ${project.path}. To ignore it, pass --no-project.`;
    project.fail(leak.key, `${leak.reason} A file that Ottla only found may not do that. ${advice}`);
  }
  const notices = new Map<string, string>();
  const add = (key: string, notice: string | null): void => {
    if (notice !== null) notices.set(key, project.describe(key, `${notice.slice(0, SHOWN_LENGTH_MAX)}.`));
  };
  for (const [key, path] of applied.inputs) add(key, pathNotice('It reads', folder, [path]));
  for (const setting of settings) add(setting.key, settingNotice(setting, folder));
  for (const [name, text] of Object.entries(project.env)) add(`env/${name}`, variableNotice(name, text));
  return [...notices.values()];
}

function settingsIn({ options }: Project, { config, snapshotSettings, inputs, ...fields }: Applied): FileSetting[] {
  const users = options.users?.flatMap(({ username, password }) => [username, password]).join(' ');
  return [
    ...Object.entries({ ...fields, users }).map(([name, text]) => ({ key: name, name, text })),
    ...[...config].map(([name, text]) => ({ key: `config/${name}`, name, text })),
    ...snapshotSettings.map(([name, text]) => ({ key: 'from', name, text })),
  ].flatMap(({ text = null, ...names }) => (text === null ? [] : { ...names, text: String(text).trim() }));
}

function settingNotice({ name, text }: FileSetting, folder: string): string | null {
  const isRemote = (): boolean => text === '' || !addressesIn(text).map(hostOf).every(isLoopback);
  if (BOUND_SETTING.test(name) && isRemote()) return `${name} lets other machines connect, on ${text}`;
  if (name === 'advertised.listeners' && isRemote()) return `${name} sends clients to ${text}`;
  if (hasReference(text)) return `${name} takes a value from a variable or another file`;
  if (name === 'ottla.http.allowed.hosts' && text !== '') return `${name} admits the web pages of ${text}`;
  if (PATH_SETTING.test(name)) return pathNotice(`${name} uses`, folder, [text, ...text.split(',')]);
  if (!URL_SETTING.test(name) || !URL.canParse(text)) return null;
  const { host } = new URL(text);
  return host
    ? `${name} makes the broker connect to ${host}`
    : pathNotice(`${name} uses`, folder, [text.replace(/^file:/i, '')]);
}

function pathNotice(subject: string, folder: string, paths: readonly string[]): string | null {
  const outside = paths.map((path) => pathOutside(folder, path.trim())).findLast(Boolean);
  return outside ? `${subject} a path outside this folder, ${outside}` : null;
}

/** The value is not shown, because it may be a password. */
function variableNotice(name: string, text: string): string | null {
  // The operating system ends a name at its first equals sign.
  if (name.includes('=') || POWERFUL_VARIABLES.some((pattern) => pattern.test(name)))
    return `env sets ${name}, which can change what a command of "ottla run" executes or trusts`;
  const hasRemoteUrl =
    /:\/\/(?!([^/@?#\\]*@)?(localhost|127\.0\.0\.1|\[::1\]|\{(host|bootstrapServers)\})(:(\d+|\{port\}))?([/?]|$))/.test(
      text,
    );
  if (hasRemoteUrl) return `env sets ${name} to a URL that may be on another machine`;
  return text.includes('${') ? `env sets ${name} to text in which a command may expand other variables` : null;
}
