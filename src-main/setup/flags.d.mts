export interface Flag {
  /** The name of its value in the help. A flag without one is a switch. */
  readonly value?: string
  readonly help: string
}

/** By name, without the dashes. */
export type Flags = Readonly<Record<string, Flag>>

export interface OwnCommand {
  readonly usage: string
  readonly summary: string
  readonly flags: Flags
  /** Accepted, so that a script can pass the same flags to `serve` and to this command. */
  readonly unused?: Flags
}

export const ownCommands: Readonly<Record<'serve' | 'open' | 'proxy' | 'scenario' | 'export' | 'broker' | 'format', OwnCommand>>
/** The desktop program without a command. */
export const windowCommand: OwnCommand
/** `npm start` */
export const startCommand: OwnCommand
export const startScriptFlags: Flags
export const serverOnlyFlags: readonly string[]

export function helpLine(name: string, text: string): string
export function flagLines(command: OwnCommand, indent?: string): string
export function commandHelp(command: OwnCommand, program?: string): string
