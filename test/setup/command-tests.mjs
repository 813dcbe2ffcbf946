// @ts-check
// Relates a change in the CLI to the tests that run its commands. A test names a command as text, and imports nothing of it.
import { posix } from 'node:path'
import { ownCommands } from '../../src-main/setup/flags.mjs'

/** @typedef {import('./import-graph.mjs').ImportGraph} ImportGraph */

const commandTable = 'src-main/cli/commands.ts'
/** Parses the arguments and opens the clients of every command in the table. */
const commandRunner = 'src-main/cli/run-command.ts'
const cliFile = /^src-main\/(cli|entry-points)\//
const commandLoader = /^ +'?([\w-]+)'?: (?:\{\n.*usage:.*\n.*summary:.*\n +load: )?async \(\) => \(await import\('(.+?)'\)/gm
const startsBuiltCli = /kafka-commands(\.js)?'|brokerbench\.mjs/
/** Most tests get their cluster from these through a helper, which does not make them tests of these commands. */
const clusterCommands = ['serve', 'open', 'broker']

/** The entry of each command that is a program of its own. */
export const programs = new Map(Object.keys(ownCommands).map(name => [name, `src-main/entry-points/${name}.ts`]))

/**
 * Returns the entry of every command, by its name.
 * @param {ImportGraph} graph
 * @returns {Map<string, string>}
 */
export function listCommandEntries(graph) {
  const entries = new Map(programs)
  for (const [, name = '', specifier = ''] of graph.getText(commandTable).matchAll(commandLoader))
    entries.set(name, posix.join(posix.dirname(commandTable), specifier))
  return entries
}

/**
 * Returns the tests and helpers that run a command which uses this file. `isShared` means that every command in the table does.
 * @param {string} path
 * @param {ImportGraph} graph
 * @returns {{ files: Set<string>, isShared: boolean }}
 */
export function findCommandTests(path, graph) {
  if (!cliFile.test(path)) return { files: new Set(), isShared: false }
  const users = graph.findDependents([path], importer => cliFile.test(importer) && importer !== commandTable)
  const isShared = users.has(commandRunner)
  const launchers = graph.findDependents([commandRunner, ...graph.searchTestCode(text => startsBuiltCli.test(text))])
  const files = [...listCommandEntries(graph)]
    .filter(([name, entry]) => users.has(entry) || (isShared && !programs.has(name)))
    .flatMap(([name]) => {
      const firstWord = new RegExp(`(?:[[(]|, |^ +)['\`]${name}['\` ]`, 'm')
      const callers = graph.searchTestCode(text => firstWord.test(text)).filter(file => launchers.has(file))
      const found = [...callers, ...graph.searchTestCode(text => text.includes(`'${name}.js'`))]
      return clusterCommands.includes(name) ? found : [...graph.findDependents(found)]
    })
  return { files: new Set(files), isShared }
}
