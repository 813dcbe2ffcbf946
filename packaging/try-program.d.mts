export function readExamples(port: number): { readonly input: string | undefined; readonly args: string[] }[]
export function tryCommands(command: readonly string[]): Promise<void>
