import { readNamedFile } from '../../../src-main/cli/shell/node-io.ts'
import type { CommandIo } from '../../../src-main/cli/shell/io.ts'
import { runCommand } from '../../../src-main/cli/run-command.ts'
import type { Answer } from '../clients/kafka-tools.ts'

async function* piecesOf(text: string): AsyncGenerator<Uint8Array> {
  if (text !== '') yield Buffer.from(text)
}

/** Runs one of our commands in this process, with text as its input and output. */
export async function runCli(words: readonly string[], input = '', more: Partial<CommandIo> = {}): Promise<Answer> {
  const output: Buffer[] = []
  const complaints: string[] = []
  const io: CommandIo = {
    async write(data) {
      output.push(Buffer.from(data as string))
    },
    printError: line => void complaints.push(`${line}\n`),
    input: piecesOf(input),
    isTerminal: false,
    isErrorTerminal: false,
    isInteractive: false,
    signal: new AbortController().signal,
    readFile: readNamedFile,
    environment: () => undefined,
    program: ['node', 'brokerbench.mjs'],
    columns: undefined,
    version: '0.0.0',
    become: () => Promise.reject(new Error('no other program runs here')),
    ...more,
  }
  const status = await runCommand(words, io)
  return { status, stdout: Buffer.concat(output).toString(), stderr: complaints.join('') }
}
