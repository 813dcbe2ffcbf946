// Reads what a build offers to programs. The same functions freeze a release and look at today's package.
import { createRequire } from 'node:module'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { Client } from '@modelcontextprotocol/client'
import { StdioClientTransport } from '@modelcontextprotocol/client/stdio'
import { z } from 'zod'
import type { Operation } from '../../../src-main/contract/calls/common.ts'
import * as flagTables from '../../../src-main/setup/flags.mjs'
import { commandOf, run, type Installation } from './programs.ts'
import type { CommandWords, Frozen } from './frozen.ts'
import type { JsonSchema } from './narrowed-inputs.ts'

/** Leaves out the internal fields. */
export function inputSchema(input: z.ZodType): JsonSchema {
  const { $schema: _, ...schema } = z.toJSONSchema(input, { io: 'input', unrepresentable: 'any' })
  return JSON.parse(JSON.stringify(schema), (_key, value) => (value?.internal === true ? undefined : value)) as JsonSchema
}

export type Contract = Readonly<Record<string, Pick<Operation, 'kind' | 'input'> & { readonly internal?: boolean }>>

/** Leaves out the internal operations. */
export const contractInputs = (contract: Contract): Frozen['contract'] =>
  Object.fromEntries(
    Object.entries(contract)
      .filter(([, { internal }]) => !internal)
      .map(([name, { kind, input }]) => [`${kind} ${name}`, inputSchema(input)]),
  )

export async function toolInputs(installation: Installation, bootstrap: string): Promise<Frozen['tools']> {
  const args = [commandOf(installation), 'mcp', '--allow-writes', '--bootstrap-server', bootstrap]
  const client = new Client({ name: 'frozen', version: '1' })
  await client.connect(
    new StdioClientTransport({ command: installation.node, args, env: installation.env as Record<string, string> }),
  )
  const { tools } = await client.listTools().finally(() => client.close())
  return Object.fromEntries(tools.map(tool => [tool.name, tool.inputSchema as JsonSchema]))
}

/** Reads the tables with which a build parses the flags of its own commands. */
export function readFlagTables({ folder }: Installation): CommandWords {
  const path = join(folder, 'src-main', 'setup', 'flags.mjs')
  const { ownCommands, windowCommand } = createRequire(import.meta.url)(path) as typeof flagTables
  const wordsOf = ({ flags, unused }: flagTables.CommandDescription) =>
    Object.entries({ ...flags, ...unused }).map(([name, { value }]) => `--${name}${value === undefined ? '' : ' VALUE'}`)
  const words = Object.entries(ownCommands).map(([name, own]) => [name, wordsOf(own)])
  return { ...Object.fromEntries(words), window: Object.keys(windowCommand.flags).map(name => `--${name}`) }
}

/** Reloads the CLI's entry point for each command line. A process for each would take ten times as long. */
const askAll = `
  const [entry, lines] = process.argv.slice(1)
  process.exit = () => undefined
  for (const [index, line] of JSON.parse(lines).entries()) {
    process.argv = [process.execPath, entry, ...line]
    await import(entry + '?' + index)
    process.stdout.write('\\0')
  }`

async function outputsOf({ folder, node, env }: Installation, lines: readonly (readonly string[])[]): Promise<string[]> {
  const entry = pathToFileURL(join(folder, 'out', 'main', 'kafka-commands.js')).href
  return (await run(node, ['--no-warnings', '--input-type=module', '-e', askAll, entry, JSON.stringify(lines)], { env })).split(
    '\0',
  )
}

/** The commands that the package completes in a shell, with the words in their help. Those without a help of this kind are left out. */
export async function kafkaCommandWords(installation: Installation): Promise<CommandWords> {
  const [listed = ''] = await outputsOf(installation, [['completion', 'candidates', '']])
  const names = listed.split('\n').filter(name => name !== '' && name !== 'help' && !Object.hasOwn(flagTables.ownCommands, name))
  const helps = await outputsOf(
    installation,
    names.map(name => [name, '--help']),
  )
  return Object.fromEntries(names.map((name, index) => [name, wordsInHelp(helps[index] ?? '')]))
}

export function wordsInHelp(help: string): string[] {
  const actions = [...(/^actions:\n(.*?)\n\n/ms.exec(help)?.[1] ?? '').matchAll(/^ {2}(\S+)/gm)].map(([, action = '']) => action)
  const flags = [...help.matchAll(/^ {2}(?:(-\w), )?(--[\w.-]+)(?: (\S))?/gm)].flatMap(([, letter, flag, value]) => [
    ...(letter === undefined ? [] : [letter]),
    `${flag}${value === undefined ? '' : value === '[' ? ' [VALUE]' : ' VALUE'}`,
  ])
  return [...actions, ...flags]
}

/** The words of `before` that are missing in `now`. A flag whose value has become optional still takes both forms. */
export function lostWords(before: CommandWords, now: CommandWords): string[] {
  return Object.entries(before).flatMap(([command, words]) => {
    const known = now[command]
    if (known === undefined) return [command]
    const isKnown = (word: string) => known.includes(word) || known.includes(`${word.replace(' VALUE', '')} [VALUE]`)
    return words.filter(word => !isKnown(word)).map(word => `${command} ${word}`)
  })
}
