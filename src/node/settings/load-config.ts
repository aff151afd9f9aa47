/** Loads a node's configuration by the rules of the release that it emulates, if any. */

import { loadNodeConfig, type NodeConfig, type NodeConfigSources } from '../../config/node-config.ts';
import { pathOutside } from '../../io/path-outside.ts';
import { parseRelease } from '../../releases/emulation/emulated-release.ts';
import { releaseSettings } from '../../releases/emulation/settings/release-settings.ts';
import { servesOldClients } from '../old-clients.ts';
import { isDataDirOnePath } from './data-dir.ts';

/** Throws a ConfigError that lists every problem. */
export function loadConfig(sources: NodeConfigSources): NodeConfig {
  const config = loadNodeConfig({
    shortcutsVariable: process.env['OTTLA_SHORTCUTS'],
    ...sources,
    pathOutside: (path) => pathOutside('.', path),
    isDataDirOnePath: (given, findings) => isDataDirOnePath(given, sources, findings),
    settingsOfRelease(text) {
      const release = parseRelease(text);
      return release === null ? null : releaseSettings(release);
    },
  });
  // This refuses a contradiction before a directory is formatted.
  servesOldClients(config);
  return config;
}
