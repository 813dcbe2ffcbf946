// Splits pasted commands into words as a shell would, without running or expanding anything. Unlike a shell, it also accepts
// prompts, placeholders such as <password>, and continued lines that have lost their backslash.
// Example: `$ kcat -X "user=$NAME" > out; ls` results in the commands [`kcat`, `-X`, `user=${NAME}`] and [`ls`].
// The cursor's `skip` and `take` methods advance only if they find their text, and return whether or what they found.
import { ShellCursor } from './shell-cursor.ts'
import { isAtPlaceholderOrSubstitution, readShellWordText } from './shell-quoting.ts'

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

const spaces = /[^\S\n]+/y
const comment = /#[^\n]*/y
/** A line that begins with an option or a quote continues the command, since backslashes get lost in chats. */
const continuingLine = /\s{0,200}(?:>>? +)?[-'"]/y
/** An operator such as `>`, `>>`, `<`, `<<`, `&>` or `>&`, with the spaces after it. */
const redirection = /(?:&>>?|<<<|<<-?|<[>&]?|>[>&|]?)[ \t]*/y
/** The `2` in `2> errors.log`. */
const fileDescriptor = /\d{1,3}(?=[<>])/y
/** An operator as in `a;b`, which is more likely a password without quotes than two commands. */
const operatorInsideWord = /(?<=[^\s'"])[;&](?=[^\s;&>])/y
/** The `depth` of a position is the number of open parentheses around it, from subshells and `$(…)` substitutions. */
const topLevel = 0
const depthMax = 16

export function splitScript(text: string): SplitScript {
  const cursor = new ShellCursor(text)
  cursor.skipPrompt()
  return { commands: readCommands(cursor, topLevel), warnings: cursor.warnings }
}

/** Reads to the end of the text or, inside of parentheses, past the closing one. */
function readCommands(cursor: ShellCursor, depth: number): Word[][] {
  const commands: Word[][] = []
  let words: Word[] = []
  while (!cursor.isAtEnd) {
    if (depth > topLevel && cursor.skip(')')) break
    if (skipBlank(cursor, depth)) continue
    if (skipSeparator(cursor)) {
      commands.push(words)
      words = []
    } else if (depth < depthMax && cursor.skip('(')) {
      const subshellCommands = readCommands(cursor, depth + 1)
      commands.push(...subshellCommands)
    } else {
      const { word, substitutedCommands } = readWord(cursor, depth)
      // In a first word such as `OUTPUT=$(kcat …)`, the inner command may have settings. In an argument, it only computes a value.
      if (words.length === 0) commands.push(...substitutedCommands)
      words.push(word)
    }
  }
  return [...commands, words].filter(command => command.length > 0)
}

/** Returns the word, and the commands inside its last `$(…)`, if it has one. */
function readWord(cursor: ShellCursor, depth: number): { readonly word: Word; readonly substitutedCommands: Word[][] } {
  const { line } = cursor
  let substitutedCommands: Word[][] = []
  const text = readShellWordText(cursor, {
    isInParentheses: depth > topLevel,
    readSubstitution() {
      substitutedCommands = depth < depthMax ? readCommands(cursor, depth + 1) : []
    },
  })
  return { word: { text, line }, substitutedCommands }
}

/** Skips one run of spaces, comment, redirection or line continuation. Returns false at a word or at the end of a command. */
function skipBlank(cursor: ShellCursor, depth: number): boolean {
  if (cursor.skipContinuation()) return true
  if (cursor.take(spaces) || cursor.take(comment) || cursor.take(fileDescriptor)) return true
  // `<password>` and `<(ls)` start like a redirection, but are words.
  if (isAtPlaceholderOrSubstitution(cursor)) return false
  if (cursor.take(redirection)) {
    // Discard the target of the redirection, which is not an argument of the command.
    readWord(cursor, depth)
    return true
  }
  const continuesOnNextLine = cursor.character === '\n' && cursor.isAt(continuingLine)
  return continuesOnNextLine && cursor.skipLineBreak()
}

/** Skips a line break, or a character that ends a command, such as `;` or `|`. */
function skipSeparator(cursor: ShellCursor): boolean {
  if (cursor.skipLineBreak()) return true
  const { character } = cursor
  if (!cursor.dialect.separators.includes(character)) return false
  if (cursor.isAt(operatorInsideWord))
    cursor.warn(`“${character}” ends the command. If it is part of a value, put the value in quotes.`)
  return cursor.skip(character)
}
