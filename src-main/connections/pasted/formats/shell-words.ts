// Splits pasted commands into words as a shell would, without running or expanding anything. Unlike a shell, it also accepts
// prompts, placeholders such as <password>, and continued lines that have lost their backslash.
// Example: `$ kcat -X "user=$NAME" > out; ls` results in the commands [`kcat`, `-X`, `user=${NAME}`] and [`ls`].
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
  return { commands: splitter.readCommands(topLevel), warnings: splitter.warnings }
}

/** The prompts `$ `, `> `, `>> `, `More? `, `C:\dir>` and `PS C:\dir>`. */
const prompt = /[ \t]*(?:(?:\$|>>?|More\?) |(?:PS )?[A-Z]:\\[^>\n]*>)/y
const spaces = /[^\S\n]+/y
const comment = /#[^\n]*/y
/** A line that begins with an option or a quote continues the command, since backslashes get lost in chats. */
const continuingLine = /\s{0,200}(?:>>? +)?[-'"]/y
/** `<your password>` or `{{password}}`. */
const placeholder = /<[A-Za-z][\w.:-]*(?: [A-Za-z][\w.:-]*){0,5}>|\{\{[^{}\n]*\}\}/y
/** An operator such as `>`, `>>`, `<`, `<<`, `&>` or `>&`, with the spaces after it. */
const redirection = /(?:&>>?|<<<|<<-?|<[>&]?|>[>&|]?)[ \t]*/y
/** The `2` in `2> errors.log`. */
const fileDescriptor = /\d{1,3}(?=[<>])/y
/** `$(`, `<(` or `>(`. */
const substitutionStart = /[$<>]\(/y
/** `$NAME` or `${NAME}`. `$ConnectionString` is excluded, because it is the literal user name for Event Hubs. */
const variable = /\$(?!ConnectionString\b)(?:\{(?<braced>(?:[^{}\n]|\{[^{}\n]*\})*)\}|(?<name>\w+|[$@*#?!-]))/y
const backticks = /`[^`]*`/y
/** Bash's `$'…'`, which has backslash escapes as in C. */
const ansiCQuoted = /\$'(?<content>(?:[^'\\]|\\[\s\S])*)'/y
/** An operator as in `a;b`, which is more likely a password without quotes than two commands. */
const operatorInsideWord = /(?<=[^\s'"])[;&](?=[^\s;&>])/y
/** Stands for text that is only known at run time, and is later reported as a placeholder. */
const unknownValue = '$(…)'
/** The `depth` of a position is the number of open parentheses around it, from subshells and `$(…)` substitutions. */
const topLevel = 0
const depthMax = 16

/**
 * A recursive-descent scanner. Its `skip` and `take` methods advance only if they find their text, and return whether or what they found.
 */
class ScriptSplitter {
  readonly warnings: string[] = []
  readonly #text: string
  /** The quoting rules and separators of the shell that the text seems to be for, such as Bash or PowerShell. */
  readonly #dialect: ShellDialect
  readonly #findLine: (offset: number) => number
  #offset = 0
  /** The commands inside a `$(…)` of the word that was read last. */
  #commandsInLastWord: Word[][] = []

  constructor(text: string) {
    this.#text = text
    this.#dialect = detectDialect(text)
    this.#findLine = createLineFinder(text)
  }

  /** Reads to the end of the text or, inside of parentheses, past the closing one. */
  readCommands(depth: number): Word[][] {
    const commands: Word[][] = []
    let words: Word[] = []
    if (depth === topLevel) this.#take(prompt)
    while (this.#offset < this.#text.length) {
      const hasClosedParenthesis = depth > topLevel && this.#skip(')')
      if (hasClosedParenthesis) break
      if (this.#skipBlank(depth)) continue
      if (this.#skipSeparator()) {
        commands.push(words)
        words = []
        continue
      }
      const hasOpenedSubshell = depth < depthMax && this.#skip('(')
      if (hasOpenedSubshell) {
        commands.push(...this.readCommands(depth + 1))
        continue
      }
      words.push(this.#readWord(depth))
      // In a first word such as `OUTPUT=$(kcat …)`, the inner command may have settings. In an argument, it only computes a value.
      if (words.length === 1) commands.push(...this.#commandsInLastWord)
    }
    return [...commands, words].filter(command => command.length > 0)
  }

  /** Skips one run of spaces, comment, redirection or line continuation. Returns false at a word or at the end of a command. */
  #skipBlank(depth: number): boolean {
    if (this.#skipContinuation()) return true
    if (this.#take(spaces) || this.#take(comment) || this.#take(fileDescriptor)) return true
    // Placeholders and substitutions may start like a redirection, but are words.
    if (this.#isAt(placeholder) || this.#isAt(substitutionStart)) return false
    if (this.#take(redirection)) {
      // Discard the target of the redirection, which is not an argument of the command.
      this.#readWord(depth)
      return true
    }
    const continuesOnNextLine = this.#text[this.#offset] === '\n' && this.#isAt(continuingLine)
    return continuesOnNextLine && this.#skipLineBreak()
  }

  /** Skips an escaped line break, such as a backslash at the end of a line. */
  #skipContinuation(): boolean {
    if (this.#text[this.#offset + 1] !== '\n') return false
    return this.#skip(this.#dialect.escape) && this.#skipLineBreak()
  }

  #skipLineBreak(): boolean {
    if (!this.#skip('\n')) return false
    this.#take(prompt)
    return true
  }

  #skipSeparator(): boolean {
    if (this.#skipLineBreak()) return true
    const char = this.#text.charAt(this.#offset)
    if (!this.#dialect.separators.includes(char)) return false
    if (this.#isAt(operatorInsideWord))
      this.#warn(`“${char}” ends the command. If it is part of a value, put the value in quotes.`)
    return this.#skip(char)
  }

  #readWord(depth: number): Word {
    const line = this.#findLine(this.#offset)
    this.#commandsInLastWord = []
    let text = ''
    while (!this.#isWordEnd(depth)) text += this.#readPiece(depth)
    return { text, line }
  }

  #isWordEnd(depth: number): boolean {
    const char = this.#text[this.#offset]
    if (char === undefined || /\s/.test(char) || this.#dialect.separators.includes(char)) return true
    if (char === '<' || char === '>') return !this.#isAt(placeholder) && !this.#isAt(substitutionStart)
    return char === ')' && depth > topLevel
  }

  /** Reads the next part of a word: a quoted string, an escape, a placeholder, an expansion or a single character. */
  #readPiece(depth: number): string {
    if (this.#skipContinuation()) return ''
    if (this.#skip(this.#dialect.escape)) return this.#readCharacter()
    if (this.#isAt(/\$?"/y)) return this.#readDoubleQuoted(depth)
    if (this.#text[this.#offset] === "'") return this.#readSingleQuoted()
    const ansiC = this.#take(ansiCQuoted)?.groups?.['content']
    if (ansiC !== undefined) return decodeAnsiC(ansiC)
    return this.#take(placeholder)?.[0] ?? this.#readExpansion(depth) ?? this.#readCharacter()
  }

  #readSingleQuoted(): string {
    const content = this.#take(this.#dialect.singleQuoted)?.groups?.['content']
    if (content !== undefined) return content.replaceAll("''", "'")
    this.#warn('a quote is never closed, so the command may have been misread.')
    this.#offset++
    return ''
  }

  #readDoubleQuoted(depth: number): string {
    const start = this.#offset
    this.#take(/\$?"/y)
    let text = ''
    while (this.#offset < this.#text.length) {
      const escaped = this.#readEscapeInQuotes()
      if (escaped !== undefined) text += escaped
      else if (this.#skip('"')) return text
      else if (this.#isAt(/[$`]/y)) text += this.#readExpansion(depth) ?? this.#readCharacter()
      else text += this.#readCharacter()
    }
    this.#warn('a quote is never closed, so the command may have been misread.', start)
    return unknownValue
  }

  /** Returns the escaped character, or an empty string for an escaped line break. Returns undefined if no escape starts here. */
  #readEscapeInQuotes(): string | undefined {
    const escapeSequence = this.#take(this.#dialect.escapeInQuotes)?.[0]
    const character = escapeSequence?.slice(1)
    return character === '\n' ? '' : character
  }

  /** Reads a command substitution or a variable. Returns undefined if neither starts here. */
  #readExpansion(depth: number): string | undefined {
    if (this.#take(substitutionStart)) {
      this.#commandsInLastWord = depth < depthMax ? this.readCommands(depth + 1) : []
      return unknownValue
    }
    if (this.#dialect.hasBackticks && this.#take(backticks)) return unknownValue
    const groups = this.#take(variable)?.groups
    return groups === undefined ? undefined : `\${${groups['braced'] ?? groups['name']}}`
  }

  #readCharacter(): string {
    const char = this.#text.charAt(this.#offset)
    this.#offset += char.length
    return char
  }

  #isAt(pattern: RegExp): boolean {
    pattern.lastIndex = this.#offset
    return pattern.test(this.#text)
  }

  /** Moves past a match at the current position. */
  #take(pattern: RegExp): RegExpExecArray | null {
    pattern.lastIndex = this.#offset
    const match = pattern.exec(this.#text)
    this.#offset += match?.[0].length ?? 0
    return match
  }

  #skip(char: string | undefined): boolean {
    const isThere = char !== undefined && this.#text[this.#offset] === char
    if (isThere) this.#offset++
    return isThere
  }

  #warn(message: string, offset = this.#offset): void {
    this.warnings.push(`Line ${this.#findLine(offset)}: ${message}`)
  }
}
