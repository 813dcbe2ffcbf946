// Splits pasted commands into words as a shell would, without running or expanding anything. Unlike a shell, it also accepts prompts,
// placeholders such as <password>, and continued lines that have lost their backslash.
import { createLineFinder } from '../connection-draft.ts'
import { decodeAnsiC, detectDialect, type ShellDialect } from './shell-dialects.ts'

export interface Word {
  /** Without quotes and escapes. What a shell would expand is written as `${name}` or `$(…)`. */
  readonly text: string
  readonly line: number
}

export interface SplitScript {
  readonly commands: readonly (readonly Word[])[]
  /** Why the words may not be what the author meant. */
  readonly warnings: readonly string[]
}

export function splitScript(text: string): SplitScript {
  const splitter = new ScriptSplitter(text)
  return { commands: splitter.readCommands(0), warnings: splitter.warnings }
}

const prompt = /[ \t]*(?:(?:\$|>>?|More\?) |(?:PS )?[A-Z]:\\[^>\n]*>)/y
const spaces = /[^\S\n]+/y
const comment = /#[^\n]*/y
/** A line that begins with an option or a quote continues the command, since backslashes get lost in chats. */
const continuingLine = /\s{0,200}(?:>>? +)?[-'"]/y
const placeholder = /<[A-Za-z][\w.:-]*(?: [A-Za-z][\w.:-]*){0,5}>|\{\{[^{}\n]*\}\}/y
const redirection = /(?:&>>?|<<<|<<-?|<[>&]?|>[>&|]?)[ \t]*/y
const fileDescriptor = /\d{1,3}(?=[<>])/y
const substitutionStart = /[$<>]\(/y
/** Event Hubs' user name is literally `$ConnectionString`. */
const variable = /\$(?!ConnectionString\b)(?:\{(?<braced>(?:[^{}\n]|\{[^{}\n]*\})*)\}|(?<name>\w+|[$@*#?!-]))/y
const backticks = /`[^`]*`/y
const ansiCQuoted = /\$'(?<content>(?:[^'\\]|\\[\s\S])*)'/y
/** An operator as in `a;b`, which is more likely a password without quotes than two commands. */
const operatorInsideWord = /(?<=[^\s'"])[;&](?=[^\s;&>])/y
/** Stands for text that is only known at run time, and is later reported as a placeholder. */
const commandOutput = '$(…)'
const depthMax = 16

/** A recursive-descent scanner. Its `skip` and `take` methods advance only if they find their text, and return whether or what they found. */
class ScriptSplitter {
  readonly warnings: string[] = []
  readonly #text: string
  readonly #dialect: ShellDialect
  readonly #findLine: (offset: number) => number
  #at = 0
  /** The commands inside the substitutions of the current word. */
  #substituted: Word[][] = []

  constructor(text: string) {
    this.#text = text
    this.#dialect = detectDialect(text)
    this.#findLine = createLineFinder(text)
  }

  /** Reads to the end of the text or, at a depth above zero, past the closing parenthesis. */
  readCommands(depth: number): Word[][] {
    const commands: Word[][] = []
    let words: Word[] = []
    if (depth === 0) this.#take(prompt)
    while (this.#at < this.#text.length) {
      if (depth > 0 && this.#skip(')')) break
      if (this.#skipBlank(depth)) continue
      if (this.#skipSeparator()) {
        commands.push(words)
        words = []
      } else if (depth < depthMax && this.#skip('(')) commands.push(...this.readCommands(depth + 1))
      else {
        const word = this.#readWord(depth)
        // `OUTPUT=$(kcat …)` is about Kafka, while a substitution in an argument only computes a value.
        if (words.length === 0) commands.push(...this.#substituted)
        words.push(word)
      }
    }
    return [...commands, words].filter(command => command.length > 0)
  }

  /** Skips one of the things that are neither a word nor the end of a command. */
  #skipBlank(depth: number): boolean {
    if (this.#skipContinuation()) return true
    if (this.#take(spaces) || this.#take(comment) || this.#take(fileDescriptor)) return true
    // Placeholders and substitutions may start like a redirection, but are words.
    if (this.#isAt(placeholder) || this.#isAt(substitutionStart)) return false
    if (this.#take(redirection)) {
      // The target of the redirection is no argument.
      this.#readWord(depth)
      return true
    }
    return this.#text[this.#at] === '\n' && this.#isAt(continuingLine) && this.#skipLineBreak()
  }

  #skipContinuation(): boolean {
    if (this.#text[this.#at + 1] !== '\n') return false
    return this.#skip(this.#dialect.escape) && this.#skipLineBreak()
  }

  #skipLineBreak(): boolean {
    if (!this.#skip('\n')) return false
    this.#take(prompt)
    return true
  }

  #skipSeparator(): boolean {
    if (this.#skipLineBreak()) return true
    const char = this.#text.charAt(this.#at)
    if (!this.#dialect.separators.includes(char)) return false
    if (this.#isAt(operatorInsideWord))
      this.#warn(`“${char}” ends the command. If it is part of a value, put the value in quotes.`)
    return this.#skip(char)
  }

  #readWord(depth: number): Word {
    const line = this.#findLine(this.#at)
    this.#substituted = []
    let text = ''
    while (!this.#isWordEnd(depth)) text += this.#readPiece(depth)
    return { text, line }
  }

  #isWordEnd(depth: number): boolean {
    const char = this.#text[this.#at]
    if (char === undefined || /\s/.test(char) || this.#dialect.separators.includes(char)) return true
    if (char === '<' || char === '>') return !this.#isAt(placeholder) && !this.#isAt(substitutionStart)
    return char === ')' && depth > 0
  }

  #readPiece(depth: number): string {
    if (this.#skipContinuation()) return ''
    if (this.#skip(this.#dialect.escape)) return this.#readCharacter()
    if (this.#isAt(/\$?"/y)) return this.#readDoubleQuoted(depth)
    if (this.#text[this.#at] === "'") return this.#readSingleQuoted()
    const ansiC = this.#take(ansiCQuoted)?.groups?.['content']
    if (ansiC !== undefined) return decodeAnsiC(ansiC)
    return this.#take(placeholder)?.[0] ?? this.#readExpansion(depth) ?? this.#readCharacter()
  }

  #readSingleQuoted(): string {
    const content = this.#take(this.#dialect.singleQuoted)?.groups?.['content']
    if (content !== undefined) return content.replaceAll("''", "'")
    this.#warn('a quote is never closed, so the command may have been misread.')
    this.#at++
    return ''
  }

  #readDoubleQuoted(depth: number): string {
    const start = this.#at
    this.#take(/\$?"/y)
    let text = ''
    while (this.#at < this.#text.length) {
      const escaped = this.#take(this.#dialect.escapeInQuotes)?.[0].slice(1)
      if (escaped !== undefined) text += escaped === '\n' ? '' : escaped
      else if (this.#skip('"')) return text
      else if (this.#isAt(/[$`]/y)) text += this.#readExpansion(depth) ?? this.#readCharacter()
      else text += this.#readCharacter()
    }
    this.#warn('a quote is never closed, so the command may have been misread.', start)
    return commandOutput
  }

  #readExpansion(depth: number): string | undefined {
    if (this.#take(substitutionStart)) {
      this.#substituted = depth < depthMax ? this.readCommands(depth + 1) : []
      return commandOutput
    }
    if (this.#dialect.hasBackticks && this.#take(backticks)) return commandOutput
    const groups = this.#take(variable)?.groups
    return groups === undefined ? undefined : `\${${groups['braced'] ?? groups['name']}}`
  }

  #readCharacter(): string {
    const char = this.#text.charAt(this.#at)
    this.#at += char.length
    return char
  }

  #isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.#at
    return pattern.test(this.#text)
  }

  /** Moves past a match at the current position. */
  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#at
    const match = pattern.exec(this.#text)
    this.#at += match?.[0].length ?? 0
    return match
  }

  #skip(char: string | undefined): boolean {
    const isThere = char !== undefined && this.#text[this.#at] === char
    if (isThere) this.#at++
    return isThere
  }

  #warn(message: string, at = this.#at): void {
    this.warnings.push(`Line ${this.#findLine(at)}: ${message}`)
  }
}
