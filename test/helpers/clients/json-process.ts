import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'

const conditionTimeoutMs = 90_000
const stderrCharactersMax = 20_000

/** A program that reports events as lines of JSON, and reads commands as lines of text. */
export class JsonProcess {
  readonly process: ChildProcess
  readonly ended: Promise<number | null>
  #stderr = ''

  constructor(command: string, args: readonly string[], onLine: (line: Readonly<Record<string, unknown>>) => void) {
    this.process = spawn(command, args, { stdio: ['pipe', 'pipe', 'pipe'] })
    const { stderr, stdin, stdout } = this.process
    if (stderr === null || stdin === null || stdout === null) throw new Error(`${command} has no streams`)
    stderr.on('data', (text: Uint8Array) => (this.#stderr = (this.#stderr + String(text)).slice(-stderrCharactersMax)))
    stdin.on('error', () => undefined)
    createInterface({ input: stdout }).on('line', line => onLine(JSON.parse(line) as Record<string, unknown>))
    this.ended = new Promise(resolve => this.process.once('close', status => resolve(status)))
    this.process.once('error', () => undefined)
  }

  get stderr(): string {
    return this.#stderr
  }

  write(line: string): void {
    this.process.stdin?.write(`${line}\n`)
  }

  /** Closes its stdin, so that it exits. */
  finish(): Promise<number | null> {
    this.process.stdin?.end()
    return this.ended
  }

  kill(): Promise<number | null> {
    this.process.kill('SIGKILL')
    return this.ended
  }
}

/** Waits until `holds` returns true; on a timeout, `describe` gives the actual state for the error message. */
export async function until(what: string, holds: () => boolean, describe: () => string = () => ''): Promise<void> {
  const deadline = Date.now() + conditionTimeoutMs
  while (!holds()) {
    if (Date.now() > deadline) throw new Error(`not within ${conditionTimeoutMs / 1000} s: ${what}. ${describe()}`)
    await new Promise(resolve => setTimeout(resolve, 20))
  }
}
