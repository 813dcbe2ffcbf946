// Parses a command line against a command's table of flags in `flags.mjs`, and returns the values by flag name, without the dashes.
// Unlike in Kafka's tools, any flag may be repeated: for `--port 1 --port 2`, `allValues('port')` has both values, and `lastValue('port')`
// is "2". Mistakes are thrown as UsageFailure.
import type { CommandDescription, ownCommands } from '../../setup/flags.mjs'
import { UsageFailure } from '../shell/failure.ts'
import { withAlias, flag, parseArguments, repeatableOption } from '../shell/options.ts'
import { parseWholeNumber } from '../../shared/text/typed-number.ts'

type FlagName<Command extends CommandDescription> = keyof Command['flags'] & string

/** The parsed flags of one of `ownCommands`, such as `FlagsOf<'serve'>`. */
export type FlagsOf<Command extends keyof typeof ownCommands> = ParsedFlags<FlagName<(typeof ownCommands)[Command]>>

/** Only declared names can be read, because a misspelled one would look like a flag that was not given. */
interface ParsedFlags<Name extends string> {
  readonly positionals: readonly string[]
  readonly has: (name: Name) => boolean
  /** Returns every value of a flag, in order. */
  readonly allValues: (name: Name) => readonly string[]
  /** Returns the last value of a flag, and throws if it is empty. */
  readonly lastValue: (name: Name) => string | undefined
  /** Returns the last value of a flag, and throws unless it is a whole number from `min` to `max`. */
  readonly integer: (name: Name, min: number, max: number) => number | undefined
}

export function parseProgramFlags<Command extends CommandDescription>(
  args: readonly string[],
  command: Command,
  { positionalsMax = 0 } = {},
): ParsedFlags<FlagName<Command>> {
  // `unused` has flags that are accepted but usually have no effect. A flag without a `value` placeholder is a switch.
  const options = Object.entries({ ...command.unused, ...command.flags }).map(([name, { value, help, letter }]) => {
    const option = value === undefined ? flag(help) : repeatableOption(value, help)
    return [name, letter === undefined ? option : withAlias<unknown>(letter, option)] as const
  })
  // `given` has a boolean for each switch, and a list of values for each other flag.
  const { given, rest: positionals } = parseArguments(args, Object.fromEntries(options))
  if (positionals.length > positionalsMax) throw new UsageFailure(`unknown argument ${positionals[positionalsMax]}`)
  const allValues = (name: string): readonly string[] => (Array.isArray(given[name]) ? given[name] : [])
  return {
    positionals,
    allValues,
    has: name => given[name] === true || allValues(name).length > 0,
    lastValue: name => takeLastValue(name, allValues(name)),
    integer: (name, min, max) => parseLastInteger(name, allValues(name), min, max),
  }
}

function takeLastValue(name: string, values: readonly string[]): string | undefined {
  const value = values.at(-1)
  if (value === '') throw new UsageFailure(`--${name} needs a value`)
  return value
}

function parseLastInteger(name: string, values: readonly string[], min: number, max: number): number | undefined {
  const text = takeLastValue(name, values)
  if (text === undefined) return undefined
  const { value, ambiguity } = parseWholeNumber(text)
  if (ambiguity !== undefined) throw new UsageFailure(`--${name}: ${ambiguity}`)
  if (value !== undefined && value >= min && value <= max) return value
  throw invalidFlagValue(name, `be a whole number from ${min} to ${max}`, text)
}

/** Creates an error such as `--topic must look like orders, not ":3"`, in which `requirement` is the part after "must". */
export const invalidFlagValue = (name: string, requirement: string, text: string): UsageFailure =>
  new UsageFailure(`--${name} must ${requirement}, not ${JSON.stringify(text)}`)
