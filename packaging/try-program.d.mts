import type { Cli } from './try-process.mjs'

export function readExamples(port: number): { readonly input: string | undefined; readonly args: string[] }[]
export function tryCommands(cli: Cli): Promise<void>
