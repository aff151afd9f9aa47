// Points a copy of an example at the packages that were built here. Once it names the published ones, it would otherwise
// take an earlier release from a registry. As a command, it takes the copy's folder and, optionally, the Maven group.
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const { version } = JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
const GO_MODULE = /(?<=[\t"])github\.com\/\S+\/packages\/go(\/v\d+)?\b/g;

function mavenProject(pom: string, group: string): string {
  const text = pom.replace(/(?<=<dependency>\s*<groupId>)[^<]+(?=<\/groupId>\s*<artifactId>ottla\b)/g, group);
  if (text.includes('ottla.repository')) return text;
  const repository = `<repository><id>ottla</id><url>\${ottla.repository}</url></repository>`;
  return text.replace('</project>', `<repositories>${repository}</repositories></project>`);
}

function gradleProject(script: string, group: string): string {
  const text = script.replace(/(?<=")[\w.-]+(?=:ottla\b)/g, group);
  if (text.includes('ottla.repository')) return text;
  return text.replace('mavenCentral()', 'maven(uri(findProperty("ottla.repository")!!)); $&');
}

function withOwnBuild(name: string, text: string, group: string): string {
  if (name === 'pom.xml') return mavenProject(text, group);
  if (name === 'build.gradle.kts') return gradleProject(text, group);
  if (name === 'package.json') return text.replace(/(?<="ottla": ")\^[\d.]+/, `file:../../ottla-${version}.tgz`);
  const needsDirective = name === 'go.mod' && !text.includes('replace ottla ');
  // Go refuses version 2 or later for a path without that suffix.
  const renamed = text.replace(GO_MODULE, 'ottla').replace(/\tottla v[\d.]+/, '\tottla v0.0.0');
  return renamed + (needsDirective ? '\nreplace ottla => ../../packages/go\n' : '');
}

/** Maven and Gradle then read the repository from the property `ottla.repository`. */
export function useOwnBuild(folder: string, group: string = 'dev.ottla'): void {
  const isBuildFile = /^(pom\.xml|build\.gradle\.kts|package\.json|go\.mod|\w+\.go)$/;
  for (const name of readdirSync(folder).filter((each) => isBuildFile.test(each))) {
    const path = join(folder, name);
    writeFileSync(path, withOwnBuild(name, readFileSync(path, 'utf8'), group));
  }
}

if (import.meta.main) useOwnBuild(process.argv[2]!, process.argv[3]);
