/** Finds the `ottla.yaml` of a test run. */
import { dirname, join, relative, resolve } from 'node:path';
import { fileExists } from '../../io/folder-files.ts';
import { PROJECT_FILES } from '../start/given-options.ts';

interface JestProject {
  readonly rootDir?: string;
  readonly globalSetup?: string | null;
}

interface Runner extends JestProject {
  readonly config?: { readonly root?: string };
  readonly projects?: readonly (string | JestProject)[];
  readonly watch?: boolean;
  readonly watchAll?: boolean;
}

/** Vitest passes its project. Jest passes its global config and a project's config. */
export type RunnerArguments = [Runner?, JestProject?];

/** For a set-up in its root config, Jest passes the project of whichever test it has sorted first. */
function rootFolder([runner, jestProject]: RunnerArguments): string {
  const isInRootConfig = Boolean(runner?.globalSetup) && (runner?.projects?.length ?? 0) > 1;
  return (isInRootConfig ? runner : jestProject)?.rootDir ?? runner?.config?.root ?? process.cwd();
}

/** Jest calls a set-up that several projects name only for the first test's project, and does not list the others. */
export function mayDependOnTestOrder([runner]: RunnerArguments): boolean {
  return !runner?.globalSetup && filesIn('.').length === 0;
}

/** An editor may start the runner in another folder, and Jest's root is often a subfolder of the package. */
export function projectFiles(args: RunnerArguments): string[] {
  const nearest = ['.', ...withPackageFolder(rootFolder(args))].map(filesIn).find((found) => found.length > 0);
  if (nearest !== undefined) return nearest;
  // Jest does not say which projects were selected, so only a sole file is the same in every run.
  const ofProjects = filesOfProjects(args[0]);
  return ofProjects.length === 1 ? ofProjects : [];
}

/** Returns the files of a Jest run with several projects, other than those that apply. */
export function ignoredFiles([runner, first]: RunnerArguments, applied: readonly string[]): string[] {
  // The list of projects does not show a rootDir that a project's config file sets.
  return filesOfProjects(runner, first?.rootDir).filter((file) => !applied.includes(file));
}

function filesOfProjects({ rootDir, projects }: Runner = {}, otherFolder?: string): string[] {
  if (rootDir === undefined || !projects || projects.length < 2) return [];
  const folders = projects.map((project) => {
    if (typeof project !== 'string') return resolve(rootDir, project.rootDir?.replace('<rootDir>', '.') ?? '.');
    const isConfigFile = /\.([cm]?[jt]s|json)$/.test(project);
    return isConfigFile ? dirname(project) : project;
  });
  return [...new Set([rootDir, ...folders, otherFolder ?? rootDir].flatMap(withPackageFolder).flatMap(filesIn))];
}

function filesIn(folder: string): string[] {
  return PROJECT_FILES.map((name) => relative('.', join(folder, name))).filter((path) => fileExists(path));
}

function withPackageFolder(folder: string): string[] {
  return [folder, packageFolder(folder) ?? folder];
}

function packageFolder(folder: string): string | null {
  if (fileExists(join(folder, 'package.json'))) return folder;
  return dirname(folder) === folder ? null : packageFolder(dirname(folder));
}
