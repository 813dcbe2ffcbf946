// Detects whether pasted commands are written for Bash, the Windows command prompt or PowerShell, which quote and escape differently.

/** What differs between the shells from which commands are copied. */
export interface ShellDialect {
  /** Outside of quotes, it makes the next character literal, or continues the line. */
  readonly escape: string | undefined
  /** Matches the escape sequences that are valid between double quotes, such as `\"`. Their second character is the result. */
  readonly escapeInQuotes: RegExp
  readonly singleQuoted: RegExp
  /** The characters that end a command. */
  readonly separators: string
  /** True if backticks substitute a command. */
  readonly hasBackticks: boolean
}

const bash: ShellDialect = {
  escape: '\\',
  escapeInQuotes: /\\["\\$`\n]/y,
  singleQuoted: /'(?<content>[^']*)'/y,
  separators: ';&|',
  hasBackticks: true,
}
/** The command prompt of Windows. It passes `\"` on unchanged, but the started program reads that as a quote. */
const cmd: ShellDialect = { ...bash, escape: '^', escapeInQuotes: /\\"|""/y, separators: '&|', hasBackticks: false }
const powerShell: ShellDialect = {
  ...cmd,
  escape: '`',
  escapeInQuotes: /\\"|""|`[\s\S]/y,
  singleQuoted: /'(?<content>(?:[^']|'')*)'/y,
  separators: ';&|',
}

/** Line continuations, prompts and variables reveal the shell. The first pattern that matches decides. */
const dialectPatterns: readonly { readonly pattern: RegExp; readonly dialect: ShellDialect }[] = [
  // A line that ends with a backslash.
  { pattern: / \\$/m, dialect: bash },
  // A line that ends with a backtick, the prompt `PS C:\`, or a variable such as `$env:HOME`.
  { pattern: / `$|^PS [A-Z]:\\|\$env:\w/m, dialect: powerShell },
  // A line that ends with a caret, a prompt such as `C:\kafka>`, or `set NAME=`.
  { pattern: / \^$|^[A-Z]:\\[^>\n]*>|^(?:set|SET) "?\w+=/m, dialect: cmd },
  // A Windows program may be run from cmd or PowerShell, so no escape character is assumed. A semicolon before a space suggests PowerShell.
  { pattern: /^\S*\.(?:exe|bat|cmd) .*; /m, dialect: { ...powerShell, escape: undefined } },
  { pattern: /^\S*\.(?:exe|bat|cmd) /m, dialect: { ...cmd, escape: undefined } },
]

export const detectDialect = (text: string): ShellDialect => dialectPatterns.find(it => it.pattern.test(text))?.dialect ?? bash

/** The escapes in Bash's `$'…'`: octal `\101`, hexadecimal `\x41`, Unicode `\u00e9` or `\U0001F600`, `\cA`, and those such as `\n`. */
const ansiCEscape = /\\(?:[0-7]{1,3}|x[\da-fA-F]{1,2}|u[\da-fA-F]{1,4}|U[\da-fA-F]{1,8}|c[A-Za-z]|[abeEfnrtv\\'"?])/g
const controlCodes: Readonly<Record<string, number>> = { a: 7, b: 8, t: 9, n: 10, v: 11, f: 12, r: 13, e: 27, E: 27 }

/** `\cA` is Ctrl+A, whose code is the lowest five bits of the letter. */
const controlCharacterMask = 0x1f
const codePointMax = 0x10ffff

/**
 * Resolves the escapes in Bash's ANSI-C quoting, `$'…'`. Octal and hexadecimal escapes are bytes, of which several may form one
 * character: `\xc3\xa9` is `é`.
 */
export function decodeAnsiC(content: string): string {
  const parts: Buffer[] = []
  let textStart = 0
  for (const match of content.matchAll(ansiCEscape)) {
    const [escape] = match
    parts.push(Buffer.from(content.slice(textStart, match.index)), decodeEscape(escape))
    textStart = match.index + escape.length
  }
  return Buffer.concat([...parts, Buffer.from(content.slice(textStart))]).toString()
}

function decodeEscape(escape: string): Buffer {
  const kind = escape.charAt(1)
  const argument = escape.slice(2)
  if (/\d/.test(kind)) return Buffer.of(Number.parseInt(kind + argument, 8))
  if (kind === 'x') return Buffer.of(Number.parseInt(argument, 16))
  if (kind === 'c') return Buffer.of(argument.charCodeAt(0) & controlCharacterMask)
  if (kind === 'u' || kind === 'U')
    return Buffer.from(String.fromCodePoint(Math.min(Number.parseInt(argument, 16), codePointMax)))
  return Buffer.of(controlCodes[kind] ?? kind.charCodeAt(0))
}
