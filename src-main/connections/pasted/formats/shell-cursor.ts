// A position in a pasted shell script, which moves forward as the script is read. The `skip` and `take` methods advance only if they find
// their text at the position, and return whether or what they found. Every pattern must be sticky, that is, have the flag `y`.
import { createLineFinder } from '../connection-draft.ts'
import { detectDialect, type ShellDialect } from './shell-dialects.ts'

/** The prompts `$ `, `> `, `>> `, `More? `, `C:\dir>` and `PS C:\dir>`. */
const prompt = /[ \t]*(?:(?:\$|>>?|More\?) |(?:PS )?[A-Z]:\\[^>\n]*>)/y

export class ShellCursor {
  /** The quoting rules and separators of the shell that the text seems to be for, such as Bash or PowerShell. */
  readonly dialect: ShellDialect
  readonly warnings: string[] = []
  readonly #text: string
  readonly #findLine: (offset: number) => number
  #offset = 0

  constructor(text: string) {
    this.#text = text
    this.dialect = detectDialect(text)
    this.#findLine = createLineFinder(text)
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#text.length
  }

  /** The character at the position, or an empty string at the end. */
  get character(): string {
    return this.#text.charAt(this.#offset)
  }

  get offset(): number {
    return this.#offset
  }

  get line(): number {
    return this.#findLine(this.#offset)
  }

  isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.#offset
    return pattern.test(this.#text)
  }

  take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#offset
    const match = pattern.exec(this.#text)
    this.#offset += match?.[0].length ?? 0
    return match
  }

  takeCharacter(): string {
    const { character } = this
    this.#offset += character.length
    return character
  }

  skip(character: string): boolean {
    const isThere = this.#text[this.#offset] === character
    if (isThere) this.#offset++
    return isThere
  }

  skipPrompt(): boolean {
    return this.take(prompt) !== null
  }

  /** Also skips a prompt at the start of the next line. */
  skipLineBreak(): boolean {
    if (!this.skip('\n')) return false
    this.skipPrompt()
    return true
  }

  /** Skips the dialect's escape character, such as Bash's backslash. */
  skipEscape(): boolean {
    return this.dialect.escape !== undefined && this.skip(this.dialect.escape)
  }

  /** Skips an escaped line break, such as a backslash at the end of a line. */
  skipContinuation(): boolean {
    if (this.#text[this.#offset + 1] !== '\n') return false
    return this.skipEscape() && this.skipLineBreak()
  }

  /** Adds a warning that names the line of the offset. */
  warn(message: string, offset: number = this.#offset): void {
    this.warnings.push(`Line ${this.#findLine(offset)}: ${message}`)
  }
}
