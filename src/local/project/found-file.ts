/**
 * Applies the rule for found sources to a project file that was found and not named, before any of its files is used.
 * This also covers the fields that are not settings. Each node applies the rule again to its effective settings.
 */
import { dirname } from 'node:path';
import { foundFileRefusal } from '../../config/providers/found-configs.ts';
import { findLeak, pathNotice, settingNotice } from '../../config/providers/outside-values.ts';
import { DEFAULT_PORT } from '../../config/sources/developer-profile.ts';
import { type Environment, givenInEnvironment } from '../../config/sources/environment.ts';
import type { SourcedSetting } from '../../config/sources/origins.ts';
import { pathOutside } from '../../io/path-outside.ts';
import { directoriesOf, looksLikeOnePath } from '../../node/settings/data-dir.ts';
import type { Project, ProjectInputs } from './project.ts';

/** The part of the file that applies to this start, after the flags have taken precedence. */
export interface Applied extends ProjectInputs {
  readonly config: ReadonlyMap<string, string>;
  readonly host: string | null;
  readonly port: number | null;
  readonly dataDir: string | null;
}

export interface OtherSources {
  /** The settings that were given beside the file. */
  readonly overrides: ReadonlyMap<string, string>;
  /** The variables from which the broker takes settings. */
  readonly environment: Environment;
}

interface FileSetting extends SourcedSetting {
  /** The key of its line, such as `config/listeners`. */
  readonly key: string;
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
  const outside = (path: string): string | null => pathOutside(dirname(project.path), path);
  const { overrides, environment } = others;
  const settings = settingsIn(project, applied);
  const named = [
    ...[...overrides].map(([name, text]) => ({ name, text })),
    ...[...givenInEnvironment(environment)].map(([name, { text, typed }]) => ({ name, text, typed })),
  ].map((setting): SourcedSetting => ({ ...setting, origin: 'named' }));
  const listeners = overrides.get('listeners') ?? applied.config.get('listeners') ?? `:${applied.port ?? DEFAULT_PORT}`;
  const leak = findLeak({ settings: [...settings, ...named], environment, listeners, pathOutside: outside });
  if (leak !== null) {
    const { key } = settings.find((setting) => setting === leak.setting)!;
    project.fail(key, foundFileRefusal(leak.reason, project.path));
  }
  const notices = new Map<string, string>();
  const add = (key: string, notice: string | null): void => {
    if (notice !== null) notices.set(key, project.describe(key, `${notice.slice(0, SHOWN_LENGTH_MAX)}.`));
  };
  for (const [key, path] of applied.inputs) add(key, pathNotice('It reads', outside, [path]));
  for (const setting of settings) add(setting.key, settingNotice(setting, outside));
  for (const [name, text] of Object.entries(project.env)) add(`env/${name}`, variableNotice(name, text));
  return [...notices.values()];
}

function settingsIn({ options }: Project, { config, snapshotSettings, inputs, ...fields }: Applied): FileSetting[] {
  const users = options.users?.flatMap(({ username, password }) => [username, password]).join(' ');
  const { dataDir, ...others } = fields;
  const isPath = dataDir !== null && looksLikeOnePath(dataDir) && directoriesOf(dataDir).length === 1;
  return [
    ...Object.entries({ ...others, users }).map(([name, text]) => ({ key: name, name, text })),
    { key: 'dataDir', name: 'dataDir', text: dataDir, isPath },
    ...[...config].map(([name, text]) => ({ key: `config/${name}`, name, text })),
    ...snapshotSettings.map(([name, text]) => ({ key: 'from', name, text })),
  ].flatMap(({ text = null, ...names }) =>
    text === null ? [] : { ...names, text: String(text).trim(), origin: 'found-file' },
  );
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
