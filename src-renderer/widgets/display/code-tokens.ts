/** A token of a code example; its kind determines its colour. Concatenating all tokens gives the original text. */
export interface CodeToken {
  readonly kind: 'plain' | 'string' | 'number' | 'keyword' | 'comment' | 'placeholder'
  readonly text: string
}

const keywords = {
  javascript: 'import from const let await async new return',
  java: 'var new try while for import void',
  csharp: 'var new using await while return',
  go: 'if for func nil err range return',
  python: 'from import while if is not and None True',
  shell: '',
  yaml: '',
} as const

/** In shell and YAML, `#` starts a comment only at the start of a line or after white space. Other languages use `//`. */
const commentPatterns: Readonly<Record<string, string>> = { python: '#.*', shell: '(?<=^|\\s)#.*', yaml: '(?<=^|\\s)#.*' }
/** Matches a string in double or single quotes, with escapes and on one line, or a string in backticks. */
const stringPattern = '"(?:[^"\\\\\\n]|\\\\.)*"|\'(?:[^\'\\\\\\n]|\\\\.)*\'|`[^`]*`'
const namePattern = '[A-Za-z_$][\\w$]*'
/** Matches a key in YAML, including dotted property names. */
const yamlKeyPattern = '(?<=^\\s*)[\\w.-]+(?=:)'

/** Splits a code example into tokens for syntax highlighting. */
export function codeTokens(code: string, language: string): CodeToken[] {
  const languageKeywords = new Set((keywords[language as keyof typeof keywords] ?? '').split(' '))
  const alternatives = [
    `(?<comment>${commentPatterns[language] ?? '//.*'})`,
    `(?<string>${stringPattern})`,
    ...(language === 'yaml' ? [`(?<key>${yamlKeyPattern})`] : []),
    `(?<name>${namePattern})`,
    '(?<number>\\b\\d+(?:\\.\\d+)?\\b)',
  ]
  const tokens: CodeToken[] = []
  let position = 0
  const addToken = (kind: CodeToken['kind'], text: string) => text !== '' && tokens.push({ kind, text })
  for (const match of code.matchAll(new RegExp(alternatives.join('|'), 'gm'))) {
    addToken('plain', code.slice(position, match.index))
    const [text] = match
    const { comment, string, key, number } = match.groups ?? {}
    if (comment !== undefined) addToken('comment', text)
    else if (string !== undefined) for (const part of splitAtPlaceholders(text)) addToken(part.kind, part.text)
    else if (key !== undefined || languageKeywords.has(text)) addToken('keyword', text)
    else addToken(number === undefined ? 'plain' : 'number', text)
    position = match.index + text.length
  }
  addToken('plain', code.slice(position))
  return tokens
}

/** Splits a string literal around the placeholders that the user has to fill in, such as `YOUR_PASSWORD`. */
const splitAtPlaceholders = (text: string): CodeToken[] =>
  text
    .split(/(YOUR_[A-Z_]+)/)
    .map(part => ({ kind: part.startsWith('YOUR_') ? ('placeholder' as const) : ('string' as const), text: part }))
