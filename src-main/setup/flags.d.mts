export interface Flag {
  /** The placeholder for its value in the help. A flag without one is boolean. */
  readonly value?: string | undefined
  /** The short form, as in `-c`. */
  readonly letter?: string | undefined
  readonly help: string
  /** The heading under which the help lists it. */
  readonly group?: string | undefined
}

/** By name, without the dashes. */
export type Flags = Readonly<Record<string, Flag>>

export interface CommandDescription {
  readonly usage: string
  readonly summary: string
  /** Command lines without the name of the program. */
  readonly examples: readonly string[]
  readonly actions?: Readonly<Record<string, string>> | undefined
  readonly flags: Flags
  /** Accepted, so that a script can pass the same flags to `serve` and to this command. */
  readonly unused?: Flags
}

export const ownCommands: Readonly<
  Record<'serve' | 'open' | 'proxy' | 'scenario' | 'export' | 'broker' | 'format', CommandDescription>
>
/** The desktop app when it is started without a command. */
export const windowCommand: CommandDescription
/** `npm start` */
export const startCommand: CommandDescription
export const startScriptFlags: Flags
export const serverOnlyFlags: readonly string[]

type HelpRow = readonly [name: string, description: string]
export type HelpSection = readonly [title: string, body: string | readonly HelpRow[]]

export function formatSections(sections: readonly HelpSection[], columns?: number): string
export function flagRows(flags: Flags): HelpRow[]
export function commandHelp(command: CommandDescription, program?: string, columns?: number): string
