// Finds a text that every match of a regular expression contains, so that a search can skip the records without it.

/** Tokenizes a regular expression with the `u` flag into escapes, character classes, quantifiers and single characters. */
const regexTokens = /\\[pPu]\{[^}]*\}|\\u....|\\x..|\\c.|\\k<[^>]*>|\\\d+|\\.|\[(?:\\.|[^\]\\])*\]|\{[^}]*\}|./gsu

/**
 * Returns the longest run of ASCII letters, digits, `_` and `-` that every match of a valid pattern contains, or an empty string.
 * Example: `ORD-\d+` → `ORD-`.
 */
export function requiredText(pattern: string): string {
  const tokens = pattern.match(regexTokens) ?? []
  let longest = ''
  let run = ''
  let groupDepth = 0
  for (const [index, token] of tokens.entries()) {
    // With alternatives at the top level, no text is required. Text in a group is ignored, because the group may be optional.
    if (token === '|' && groupDepth === 0) return ''
    if (token === '(') groupDepth += 1
    if (token === ')') groupDepth -= 1
    const isOptional = /^[?*{]/.test(tokens[index + 1] ?? '')
    const isRequiredCharacter = groupDepth === 0 && !isOptional && /^[\w-]$/.test(token)
    run = isRequiredCharacter ? run + token : ''
    if (run.length > longest.length) longest = run
  }
  return longest
}
