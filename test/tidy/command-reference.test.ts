// Generates the parts of command-line.md between `<!-- NAME -->` and `<!-- /NAME -->` from the sections that `help` prints.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, it } from 'vitest'
import { commandNames, commandsByTask } from '../../src-main/cli/commands.ts'
import { dataOption } from '../../src-main/cli/connection/cluster-options.ts'
import { describeCommand, toFlags } from '../../src-main/cli/help.ts'
import { sharedOptions } from '../../src-main/cli/shell/command.ts'
import { type CommandDescription, flagRows, formatSummary, type HelpRow, listHelpSections } from '../../src-main/setup/flags.mjs'
import { projectFolder } from '../helpers/project/source-files.ts'

const path = join(projectFolder, 'docs/reference/command-line.md')
const reference = readFileSync(path, 'utf8')
const markedPart = /^<!-- ([a-z-]+) -->\n[^]*?^<!-- \/\1 -->$/gm
const sharedRows = flagRows(toFlags({ ...sharedOptions, ...dataOption }))

const isShared = ([name, help]: HelpRow): boolean => sharedRows.some(row => row[0] === name && row[1] === help)
const capitalize = (text: string): string => text.charAt(0).toUpperCase() + text.slice(1)
const linkTo = (name: string): string => `[\`${name}\`](#${name})`

/** Sets flags as code, and escapes what Markdown would interpret. */
const toMarkdown = (help: string): string => help.replace(/[\\*<[]/g, '\\$&').replace(/(?<![\w-])--[a-z][a-z0-9-]*/g, '`$&`')

function formatTable(header: HelpRow, rows: readonly HelpRow[]): string {
  const formatRow = (cells: HelpRow) => `| ${cells.map(cell => cell.replaceAll('|', '\\|')).join(' | ')} |`
  return [formatRow(header), '|---|---|', ...rows.map(formatRow)].join('\n')
}

function formatHelpRows(title: string, rows: readonly HelpRow[]): string {
  return formatTable(
    [title, 'description'],
    rows.map(([name, help]) => [`\`${name}\``, toMarkdown(help)]),
  )
}

function formatTasks(): string {
  const rows = Object.entries(commandsByTask).flatMap(([task, commands]) =>
    Object.entries(commands).map(
      ([name, { summary }], index): HelpRow => [index === 0 ? `**${task}**` : '', `${linkTo(name)}: ${summary}`],
    ),
  )
  return formatTable(['task', 'command'], rows)
}

/** `commandByTable` has the first command with each table of options. Later commands link to it instead of repeating the table. */
function formatCommand(name: string, command: CommandDescription, commandByTable: Map<string, string>): string {
  const sections = listHelpSections(command).filter(([, body]) => body.length > 0)
  const blocks = sections.flatMap(([title, body]) => {
    if (typeof body === 'string') return `${capitalize(title)}: ${toMarkdown(body)}.`
    const lines = body.map(([line]) => line).join('\n')
    if (title === 'examples') return `\`\`\`sh\n${lines}\n\`\`\``
    if (title === 'usage') return `Usage: \`${lines}\``
    const rows = body.filter(row => !isShared(row))
    if (rows.length === 0) return []
    const table = formatHelpRows(title, rows)
    const firstCommand = commandByTable.get(table)
    if (firstCommand !== undefined) return `It also takes the options that ${linkTo(firstCommand)} lists under *${title}*.`
    commandByTable.set(table, name)
    return table
  })
  const sharedNote = flagRows(command.flags).some(isShared) ? ['[The shared options](#shared-options) apply too.'] : []
  return [toMarkdown(formatSummary(command)), ...blocks, ...sharedNote].join('\n\n')
}

it('command-line.md has a heading and markers for each of our commands, in the order of the help', () => {
  expect([...reference.matchAll(markedPart)].map(([, name]) => name)).toEqual(['tasks', ...commandNames.ours, 'shared-options'])
  expect(commandNames.ours.filter(name => !reference.includes(`\n## ${name}\n\n<!-- ${name} -->\n`))).toEqual([])
})

it('command-line.md is current (to rewrite it: npx vitest run command-reference --update)', async () => {
  const parts = new Map([
    ['tasks', formatTasks()],
    ['shared-options', formatHelpRows('option', sharedRows)],
  ])
  const commandByTable = new Map<string, string>()
  for (const name of commandNames.ours) {
    const command = await describeCommand(name)
    if (command !== undefined) parts.set(name, formatCommand(name, command, commandByTable))
  }
  const generated = reference.replace(
    markedPart,
    (_, name: string) => `<!-- ${name} -->\n\n${parts.get(name)}\n\n<!-- /${name} -->`,
  )
  await expect(generated).toMatchFileSnapshot(path)
}, 120_000)
