import { closest } from '../../broker-core/kafka/base/closest-name.ts'
import {
  commandHelp,
  type Flag,
  formatSections,
  type HelpSection,
  type OwnCommand,
  ownCommands,
  windowCommand,
} from '../setup/flags.mjs'
import { allCommandNames, commandNames, commands, commandsByTask, findsRunningApp, findUsage, listOptions } from './commands.ts'
import type { Command } from './shell/command.ts'
import { UsageFailure } from './shell/failure.ts'
import type { Option } from './shell/options.ts'

type Program = 'package' | 'desktop'

/** Describes any command in one form, and loads only that command. Undefined if there is none with this name. */
export async function describeCommand(name: string): Promise<OwnCommand | undefined> {
  const load = Object.hasOwn(commands, name) ? commands[name] : undefined
  if (load === undefined) return Object.entries(ownCommands).find(([ownName]) => ownName === name)?.[1]
  return toDescription(name, await load())
}

function toDescription(name: string, command: Command): OwnCommand {
  const { summary, actions, isLocal = false } = command
  const addressExample = isLocal || findsRunningApp(name, command) ? '' : '--bootstrap-server localhost:9092 '
  // The command's own options are listed first.
  const options = isLocal ? command.options : { ...command.options, ...listOptions(name, command) }
  return {
    usage: findUsage(name) ?? (actions === undefined ? name : `${name} ACTION`),
    summary,
    examples: command.examples.map(example => `${name} ${addressExample}${example}`.trimEnd()),
    actions,
    flags: Object.fromEntries(Object.entries(options).map(([key, option]) => [key, toFlag(option)])),
  }
}

function toFlag({ letter, takes, placeholder, help, group }: Option<unknown>): Flag {
  if (takes === 'nothing') return { letter, help, group }
  return { letter, help, group, value: takes === 'value' ? placeholder : `[${placeholder}]` }
}

/** The output of `brokerbench NAME --help`, for a command that is already loaded. */
export const formatCommandHelp = (name: string, command: Command, columns?: number): string =>
  commandHelp(toDescription(name, command), 'brokerbench', columns)

/** The output of `brokerbench help [NAME]`. Throws UsageFailure for an unknown name. */
export async function formatRequestedHelp(program: Program, name: string | undefined, columns?: number): Promise<string> {
  if (name === undefined || name === 'help') return formatAppHelp(program)
  const description = program === 'desktop' && name === 'open' ? windowCommand : await describeCommand(name)
  if (description !== undefined) return commandHelp(description, 'brokerbench', columns)
  const closestName = closest(name, allCommandNames)
  const hint = closestName === undefined ? 'brokerbench help lists the commands' : `did you mean ${closestName}?`
  throw new UsageFailure(`no command ${JSON.stringify(name)}: ${hint}`)
}

/** The output of `brokerbench --help`. In the desktop app, `open` and an empty command line both open the window. */
export function formatAppHelp(program: Program): string {
  const tasks = Object.entries(commandsByTask).map(([task, rows]): HelpSection => {
    const visibleRows = Object.values(rows).map(row => (program === 'desktop' && row === ownCommands.open ? windowCommand : row))
    return [task, visibleRows.map(({ usage, summary }) => [usage.padEnd(usageWidth), summary])]
  })
  return [
    'Brokerbench is a Kafka workbench with a local cluster built in.\n',
    'usage: brokerbench <command> [OPTION]…\n',
    formatSections([...tasks, ["Kafka's commands, without a JVM", commandNames.kafka.join(', ')]]),
    "Without an address, commands use the running app. Kafka's need --bootstrap-server, and proxy needs --to.",
    'brokerbench help COMMAND shows examples and options. brokerbench --version prints the version.',
    'brokerbench help manual [TOPIC] opens the manual, at a page or a finding if you name one.\n',
  ].join('\n')
}

/** Aligns the summaries of all tasks. */
const usageWidth = 31
